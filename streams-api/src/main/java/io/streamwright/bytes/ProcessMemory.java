package io.streamwright.bytes;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.OptionalLong;

/** Asks the JVM for the limit of its memory. */
public final class ProcessMemory {
    /** That of the container, or of the machine; empty if the JVM cannot tell. */
    public static final OptionalLong TOTAL_BYTES = totalBytes();

    private ProcessMemory() {}

    private static OptionalLong totalBytes() {
        if (!hasManagement()
                || !(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                Math.min(system.getTotalMemorySize(), givenOption("MaxRAM").orElse(Long.MAX_VALUE)));
    }

    /** jlink can leave the module out. */
    private static boolean hasManagement() {
        return ModuleLayer.boot().findModule("jdk.management").isPresent();
    }

    private static Optional<Long> givenOption(String name) {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(jvm -> jvm.getVMOption(name))
                    .filter(option -> option.getOrigin() != VMOption.Origin.DEFAULT)
                    .map(option -> Long.valueOf(option.getValue()));
        } catch (IllegalArgumentException jvmWithoutThatOption) {
            return Optional.empty();
        }
    }
}
