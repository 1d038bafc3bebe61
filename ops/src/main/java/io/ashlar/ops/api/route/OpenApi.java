package io.ashlar.ops.api.route;

import io.ashlar.common.id.ObjectNames;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.report.TextForm;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Generates the OpenAPI 3.0 description of a list of routes. */
public final class OpenApi {

    private static final String INTRODUCTION =
            "Manages the volumes and servers of an Ashlar cluster. Sizes are in bytes, and times are RFC 3339 in UTC."
                    + " Later versions add routes, optional request fields and response fields,"
                    + " so ignore response fields that you do not know.";

    private static final String KEY_DESCRIPTION =
            "Up to 255 characters of your choice. A request that is repeated with its key within 24 hours has no second effect.";

    private final ObjectNode root = JsonNodeFactory.instance.objectNode();
    private final SortedMap<String, Shape.Fields> named = new TreeMap<>();
    private final SortedMap<String, ObjectNode> schemas = new TreeMap<>();

    private OpenApi() {}

    /** Describes the routes, which are grouped by the names of their tags. */
    public static JsonNode of(Map<String, List<Route>> routes) {
        return new OpenApi().describe(routes);
    }

    private JsonNode describe(Map<String, List<Route>> routes) {
        root.put("openapi", "3.0.3");
        root.putObject("info")
                .put("title", "Ashlar")
                .put("version", "1")
                .put("description", INTRODUCTION);
        root.putArray("security").addObject().putArray("token");
        ObjectNode paths = root.putObject("paths");
        routes.forEach((tag, tagged) ->
                tagged.forEach(route ->
                        paths.withObjectProperty(route.declared().path)
                                .set(
                                        route.declared().method.toLowerCase(Locale.ROOT),
                                        operation(tag, route))));
        ObjectNode components = root.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        components
                .putObject("parameters")
                .set(
                        "IdempotencyKey",
                        parameter(
                                Parameter.text(IdempotencyKeys.HEADER, KEY_DESCRIPTION), "header"));
        ObjectNode problem = components.putObject("responses").putObject("Problem");
        content(
                problem.put("description", "The request was refused, or has failed."),
                Problem.MEDIA_TYPE,
                Shape.of(Problem.class));
        components.putObject("schemas").setAll(schemas);
        return root;
    }

    private ObjectNode operation(String tag, Route route) {
        Route.Builder declared = route.declared();
        ObjectNode operation = root.objectNode().put("operationId", declared.id);
        operation.putArray("tags").add(tag);
        operation.put("summary", declared.description.split("(?<=\\.) ", 2)[0]);
        operation.put(
                "description",
                declared.description + " Needs " + declared.access.requirement() + ".");
        operation.set("parameters", parameters(route));
        declared.body.ifPresent(body ->
                content(
                        operation.putObject("requestBody").put("required", true),
                        Bodies.MEDIA_TYPE,
                        body));
        ObjectNode responses = operation.putObject("responses");
        ObjectNode success = responses.putObject(Integer.toString(route.status()));
        success.put(
                "description", route.status() == 202 ? "The job has been accepted." : "Success.");
        declared.result.ifPresent(result -> content(success, Bodies.MEDIA_TYPE, result));
        if (declared.binary) {
            success.putObject("content")
                    .putObject(Route.BINARY_TYPE)
                    .putObject("schema")
                    .put("type", "string")
                    .put("format", "binary");
        }
        if (declared.streams) {
            content(success, Route.STREAM_TYPE, Shape.Scalar.STRING);
        }
        responses.putObject("default").put("$ref", "#/components/responses/Problem");
        return operation;
    }

    private ArrayNode parameters(Route route) {
        ArrayNode all = root.arrayNode();
        Router.segments(route.declared().path).stream()
                .flatMap(segment -> Router.parameterOf(segment).stream())
                .forEach(name ->
                        all.add(parameter(Parameter.text(name, ""), "path").put("required", true)));
        route.declared().query.forEach(each -> all.add(parameter(each, "query")));
        if (route.changes()) {
            all.addObject().put("$ref", "#/components/parameters/IdempotencyKey");
            if (Preconditions.applyTo(route.declared().path)) {
                all.add(
                        parameter(
                                Parameter.text(
                                        Preconditions.HEADER,
                                        "The `etag` that the volume must still have."),
                                "header"));
            }
        }
        return all;
    }

    private ObjectNode parameter(Parameter parameter, String place) {
        ObjectNode node = root.objectNode().put("name", parameter.name()).put("in", place);
        node.putObject("schema").put("type", parameter.type());
        return described(node, parameter.description());
    }

    private void content(ObjectNode owner, String mediaType, Shape shape) {
        owner.putObject("content").putObject(mediaType).set("schema", schema(shape));
    }

    private ObjectNode schema(Shape shape) {
        ObjectNode node = root.objectNode();
        return switch (shape) {
            case Shape.Scalar.STRING -> node.put("type", "string");
            case Shape.Scalar.INT -> node.put("type", "integer").put("format", "int32");
            case Shape.Scalar.LONG -> node.put("type", "integer").put("format", "int64");
            case Shape.Scalar.DOUBLE -> node.put("type", "number").put("format", "double");
            case Shape.Scalar.BOOLEAN -> node.put("type", "boolean");
            case Shape.ListOf(Shape item) -> node.put("type", "array").set("items", schema(item));
            case Shape.MapOf(Shape value) ->
                    node.put("type", "object").set("additionalProperties", schema(value));
            case Shape.Fields fields -> node.put("$ref", "#/components/schemas/" + define(fields));
        };
    }

    private String define(Shape.Fields record) {
        if (!named.computeIfAbsent(record.name(), _ -> record).equals(record)) {
            throw new IllegalStateException("two records have the name " + record.name());
        }
        ObjectNode node = root.objectNode().put("type", "object");
        ObjectNode properties = node.putObject("properties");
        for (Shape.Field field : record.fields()) {
            ObjectNode schema = schema(field.shape());
            field.form().ifPresent(form -> constrain(schema, form));
            // OpenAPI 3.0 permits nothing beside a reference.
            properties.set(
                    field.name(),
                    schema.has("$ref") ? schema : described(schema, field.description()));
            if (field.required()) {
                node.withArrayProperty("required").add(field.name());
            }
        }
        schemas.put(record.name(), node);
        return record.name();
    }

    private static ObjectNode described(ObjectNode node, String description) {
        return description.isEmpty() ? node : node.put("description", description);
    }

    private static void constrain(ObjectNode schema, TextForm form) {
        for (String value : form.values()) {
            schema.withArrayProperty("enum").add(value);
        }
        if (form.time()) {
            schema.put("format", "date-time");
        }
        if (form.name()) {
            schema.put("pattern", ObjectNames.PATTERN);
        }
    }
}
