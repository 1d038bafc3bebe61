package io.ashlar.ops.load;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.nvmeclient.Controller;
import io.ashlar.ops.nvmeclient.HostOptions;
import io.ashlar.ops.nvmeclient.Initiator;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The client of {@code ops/bench/peers --nvme}. It reads one job per line and prints one result per
 * line, both as JSON. One process runs all jobs, so that its code stays compiled. Its argument is
 * the host's NQN.
 */
final class LoadProcess {

    private LoadProcess() {}

    public static void main(String[] arguments) throws IOException {
        ObjectMapper json = Json.MAPPER;
        BufferedReader jobs =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        EventLoop nbdLoop =
                new MultiThreadIoEventLoopGroup(
                                1, new DefaultThreadFactory("nbd", true), NioIoHandler.newFactory())
                        .next();
        try (Initiator initiator = new Initiator(HostOptions.of(arguments[0]))) {
            for (String line = jobs.readLine(); line != null; line = jobs.readLine()) {
                JsonNode job = json.readTree(line);
                HostPort address = HostPort.parse(job.get("address").asString());
                Map<String, Number> result;
                if (job.has("subsystem")) {
                    try (Controller controller =
                            initiator.connect(address, job.get("subsystem").asString())) {
                        result = run(new NvmeBlockClient(initiator.loop(), controller), job);
                    }
                } else {
                    try (NbdBlockClient client =
                            NbdBlockClient.connect(
                                    nbdLoop, address, job.get("export").asString())) {
                        result = run(client, job);
                    }
                }
                System.out.println(json.writeValueAsString(result));
            }
        }
    }

    private static Map<String, Number> run(BlockClient client, JsonNode job) {
        Workload workload =
                new Workload(
                        job.get("random").asBoolean(),
                        job.get("readPercent").asInt(),
                        job.get("requestBytes").asInt(),
                        job.get("depth").asInt(),
                        job.get("writesPerFlush").asInt());
        Duration duration = Duration.ofMillis(job.get("millis").asLong());
        LoadGenerator.Result result =
                LoadGenerator.run(client, workload, job.get("bytes").asLong(), duration);
        Latencies latencies = result.latencies();
        return Map.of(
                "ios", latencies.count(),
                "iops", result.iops(),
                "p50us", latencies.microseconds(50),
                "p99us", latencies.microseconds(99),
                "maxus", latencies.microseconds(100));
    }
}
