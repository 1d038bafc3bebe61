package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks that the OpenAPI file is the server's, and that no released route has changed. */
class OpenApiTest {

    private static final Path CONTRACT = Path.of("src/test/resources/api-contract.txt");

    private final ApiClient.Reply served;

    OpenApiTest(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            served = api.anonymous().send("GET /openapi.json");
        }
    }

    @Test
    void theFileIsWhatTheServerServes() throws IOException {
        Files.writeString(Path.of("target", "openapi.json"), served.text());
        assertTrue(
                served.text().equals(Files.readString(Path.of("docs", "openapi.json"))),
                "the routes have changed: cp ops/target/openapi.json ops/docs/openapi.json");
    }

    @Test
    void theContractOnlyGrows() throws IOException {
        SortedSet<String> now = facts(served.json());
        Files.write(Path.of("target", "api-contract.txt"), now);
        List<String> released = Files.readAllLines(CONTRACT);

        assertEquals(
                List.of(),
                released.stream().filter(fact -> !now.contains(fact)).toList(),
                "these released parts of the API have changed");
        assertEquals(
                List.of(),
                now.stream().filter(fact -> !released.contains(fact)).toList(),
                "add these lines to " + CONTRACT);
    }

    /** Lists what a generated client depends on. A compatible change only adds lines. */
    private static SortedSet<String> facts(JsonNode api) {
        SortedSet<String> facts = new TreeSet<>();
        Set<String> inputs = new HashSet<>();
        for (var path : api.get("paths").properties()) {
            for (var method : path.getValue().properties()) {
                JsonNode operation = method.getValue();
                String id =
                        operation.at("/tags/0").asString()
                                + "."
                                + operation.get("operationId").asString();
                String status = operation.get("responses").propertyNames().iterator().next();
                JsonNode body = operation.path("requestBody").findPath("schema");
                facts.add(
                        String.join(
                                " ",
                                id,
                                method.getKey(),
                                path.getKey(),
                                type(body),
                                status,
                                type(operation.get("responses").get(status).findPath("schema"))));
                for (JsonNode parameter : operation.get("parameters")) {
                    if (parameter.path("in").asString().equals("query")) {
                        facts.add(
                                id
                                        + "?"
                                        + parameter.get("name").asString()
                                        + " "
                                        + type(parameter.get("schema")));
                    }
                }
                collect(api, body, inputs);
            }
        }
        for (var schema : api.at("/components/schemas").properties()) {
            List<String> required =
                    schema.getValue()
                            .path("required")
                            .valueStream()
                            .map(JsonNode::asString)
                            .toList();
            for (var field : schema.getValue().get("properties").properties()) {
                for (String form : List.of("enum", "format", "pattern")) {
                    if (type(field.getValue()).equals("string") && field.getValue().has(form)) {
                        facts.add(
                                schema.getKey()
                                        + "."
                                        + field.getKey()
                                        + " "
                                        + form
                                        + " "
                                        + field.getValue().get(form));
                    }
                }
                facts.add(
                        schema.getKey()
                                + "."
                                + field.getKey()
                                + " "
                                + type(field.getValue())
                                + (required.contains(field.getKey()) ? "" : " optional"));
            }
            if (inputs.contains(schema.getKey())) { // a new required field would break callers
                facts.add(schema.getKey() + " requires " + required);
            }
        }
        return facts;
    }

    /** Adds the names of all schemas that this one refers to. */
    private static void collect(JsonNode api, JsonNode schema, Set<String> names) {
        for (String reference : schema.findValuesAsString("$ref")) {
            names.add(reference.replaceFirst(".*/", ""));
            collect(api, api.at(reference.substring(1)), names);
        }
    }

    private static String type(JsonNode schema) {
        return switch (schema.path("type").asString()) {
            case "" -> schema.path("$ref").asString("-").replaceFirst(".*/", "");
            case "array" -> "[" + type(schema.get("items")) + "]";
            case "object" -> "{" + type(schema.get("additionalProperties")) + "}";
            case "string" -> "string"; // its form is a fact of its own
            case String scalar -> schema.path("format").asString(scalar);
        };
    }
}
