package io.ashlar.ops.daemon;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.ashlar.common.config.Printable;
import java.util.List;

/**
 * Configures Logback in code, because parsing XML would slow down every start. Commands log nothing
 * and print only results and one-line errors; the launcher sets {@code ashlar.log=INFO} for
 * daemons. Repeated lines are rate-limited, including those of libraries. A file named by {@code
 * logback.configurationFile} replaces this configuration.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final String LINE =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} %msg%n";

    /**
     * These loggers report every failed call to another metadata peer with a stack trace. Ashlar
     * logs leader changes and unreachable peers itself.
     */
    private static final List<String> RATIS_CALLS =
            List.of(
                    "org.apache.ratis.client",
                    "org.apache.ratis.grpc",
                    "org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl",
                    "org.apache.ratis.server.leader",
                    "org.apache.ratis.server.RaftServer$Division",
                    "org.apache.ratis.server.impl.LeaderElection");

    /** Called by Logback's service loader. */
    public LogSetup() {}

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null && readsFile(logs)) {
            return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
        }
        Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(level("ashlar.log"));
        RateLimitedAppender limited = new RateLimitedAppender(standardError(logs, layout(logs)));
        limited.setContext(logs);
        limited.start();
        root.addAppender(limited);
        // These lines are JSON, and none may be dropped.
        Logger audit = logs.getLogger(AuditJournal.LOGGER);
        audit.setLevel(root.getLevel() == Level.OFF ? Level.OFF : Level.INFO);
        audit.setAdditive(false);
        audit.addAppender(standardError(logs, layout(logs, "%msg%n")));
        logs.getLogger("org.apache.ratis").setLevel(level("ashlar.log.ratis"));
        // Ratis' pause monitor logs a multi-line warning for every garbage collection or delay
        // above 300 ms.
        logs.getLogger("org.apache.ratis.util.JvmPauseMonitor")
                .setLevel(level("ashlar.log.ratis.calls"));
        for (String name : RATIS_CALLS) {
            logs.getLogger(name).setLevel(level("ashlar.log.ratis.calls"));
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Applies Logback's configuration file, and returns false if the file is missing. The caller
     * must then configure logging, or Logback would log everything to stdout.
     */
    private static boolean readsFile(LoggerContext logs) {
        DefaultJoranConfigurator file = new DefaultJoranConfigurator();
        file.setContext(logs);
        return file.configure(logs) == ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static Level level(String property) {
        return Level.toLevel(System.getProperty(property, "OFF"));
    }

    private static ConsoleAppender<ILoggingEvent> standardError(
            LoggerContext logs, PatternLayout layout) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logs);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(logs);
        appender.setName("stderr");
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    static PatternLayout layout(LoggerContext logs) {
        return layout(logs, LINE);
    }

    private static PatternLayout layout(LoggerContext logs, String pattern) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(logs);
        layout.getInstanceConverterMap().put("msg", EscapedMessage::new);
        layout.setPattern(pattern);
        layout.start();
        return layout;
    }

    /** A message may quote a user's text. */
    private static final class EscapedMessage extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent line) {
            return Printable.line(String.valueOf(line.getFormattedMessage()));
        }
    }
}
