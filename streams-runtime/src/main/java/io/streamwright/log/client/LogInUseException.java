package io.streamwright.log.client;

import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Another process keeps an embedded log open, so this one may read and write it but cannot join a group. */
public final class LogInUseException extends InvalidConfigurationException {
    private static final long serialVersionUID = 1L;

    public LogInUseException(InvalidConfigurationException refusal) {
        super(refusal.getMessage());
    }
}
