package io.streamwright.benchmarks.path;

import com.google.common.io.Resources;
import java.io.IOException;
import java.net.URL;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Loads its own copies of both libraries, in which each method calls {@link Entries#enter}. Kafka's clients are not changed. */
final class InstrumentingLoader extends ClassLoader {
    private static final String PROGRAMS = "io.streamwright.benchmarks.";

    InstrumentingLoader() {
        super(InstrumentingLoader.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isCopied = name.startsWith("io.streamwright.") || name.startsWith("org.apache.kafka.streams.");
        URL file = isCopied ? getResource(name.replace('.', '/') + ".class") : null;
        if (file == null || name.startsWith(Entries.class.getName())) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try {
            byte[] original = Resources.toByteArray(file);
            byte[] code = name.startsWith(PROGRAMS) ? original : instrument(name, original);
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(String name, byte[] original) {
        int nested = (name + '$').indexOf('$');
        String prefix = name.substring(0, nested) + '#' + name.substring(nested) + '.';
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        var visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String method, String descriptor, String signature, String[] exceptions) {
                return new Noting(
                        prefix + method + descriptor,
                        super.visitMethod(access, method, descriptor, signature, exceptions));
            }
        };
        new ClassReader(original).accept(visitor, 0);
        return writer.toByteArray();
    }

    private static final class Noting extends MethodVisitor {
        private final String method;

        Noting(String method, MethodVisitor next) {
            super(Opcodes.ASM9, next);
            this.method = method;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            visitLdcInsn(method);
            visitMethodInsn(
                    Opcodes.INVOKESTATIC, Type.getInternalName(Entries.class), "enter", "(Ljava/lang/String;)V", false);
        }
    }
}
