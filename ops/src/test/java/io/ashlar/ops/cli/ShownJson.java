package io.ashlar.ops.cli;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.report.Report;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/** Lists the routes and JSON fields that a manual shows, and those that this tree has. */
final class ShownJson {

    private static final Pattern BLOCK = Pattern.compile("(?s)```json\n(.*?)```");
    private static final Pattern KEY = Pattern.compile("\"([a-z]\\w*)\":");
    private static final Pattern FILTER = Pattern.compile("-o json.*\\| jq -r (\\S+)");
    private static final Pattern STEP = Pattern.compile("\\.(\\w+)");
    private static final Pattern SENTENCE = Pattern.compile(".*(?:JSON|-o json).*");
    private static final Pattern NAMED =
            Pattern.compile(
                    "(?:fields?|JSON as|JSON, see|JSON,|answers in) [`'](\\w+)[`'](?: and `(\\w+)`)?");

    private ShownJson() {}

    /** Returns the fields that a page has in JSON blocks, in filters of jq, and in its text. */
    static Set<String> fieldsOnPage(String page) {
        Set<String> fields = new TreeSet<>();
        groups(BLOCK, page).flatMap(block -> groups(KEY, block)).forEach(fields::add);
        groups(FILTER, page).flatMap(filter -> groups(STEP, filter)).forEach(fields::add);
        SENTENCE.matcher(page)
                .results()
                .flatMap(line -> NAMED.matcher(line.group()).results())
                .flatMap(named -> Stream.of(named.group(1), named.group(2)))
                .filter(Objects::nonNull)
                .forEach(fields::add);
        return fields;
    }

    static Set<String> fieldsInOutput(String json) {
        return new TreeSet<>(groups(Pattern.compile("\"(\\w+)\" ?:"), json).toList());
    }

    private static Stream<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }

    /** Returns the fields, at any depth, of all reports and of the body of a webhook. */
    static Set<String> fieldsOfReports() {
        Set<String> fields = new TreeSet<>();
        Set<JavaType> seen = new HashSet<>();
        for (JavaClass type :
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.ashlar.ops")) {
            if (type.isAssignableTo(Report.class) || type.getName().endsWith(".notify.Message")) {
                addFields(Json.MAPPER.constructType(type.reflect()), seen, fields);
            }
        }
        return fields;
    }

    private static void addFields(JavaType type, Set<JavaType> seen, Set<String> fields) {
        if (!seen.add(type)) {
            return;
        }
        type.getBindings().getTypeParameters().forEach(element -> addFields(element, seen, fields));
        if (type.isRecordType()) {
            var introspector = Json.MAPPER.serializationConfig().classIntrospectorInstance();
            var description =
                    introspector.introspectForSerialization(
                            type, introspector.introspectClassAnnotations(type));
            for (var property : description.findProperties()) {
                fields.add(property.getName());
                addFields(property.getPrimaryType(), seen, fields);
            }
        }
    }

    /** Lists each route of an OpenAPI document, its parameters, and its fields with their types. */
    static Set<String> routes(JsonNode api) {
        Set<String> facts = new TreeSet<>();
        for (var path : api.get("paths").properties()) {
            for (var method : path.getValue().properties()) {
                String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                JsonNode operation = method.getValue();
                facts.add(route);
                for (JsonNode parameter : operation.path("parameters")) {
                    facts.add(route + " " + resolve(api, parameter).path("name").asString());
                }
                addSchema(
                        api,
                        route + " request",
                        operation.path("requestBody").findPath("schema"),
                        List.of(),
                        facts);
                for (var response : operation.path("responses").properties()) {
                    addSchema(
                            api,
                            route + " " + response.getKey(),
                            resolve(api, response.getValue()).findPath("schema"),
                            List.of(),
                            facts);
                }
            }
        }
        return facts;
    }

    private static void addSchema(
            JsonNode api,
            String name,
            JsonNode reference,
            List<JsonNode> enclosing,
            Set<String> facts) {
        JsonNode schema =
                resolve(api, reference.has("allOf") ? reference.at("/allOf/0") : reference);
        if (schema.isMissingNode() || enclosing.contains(schema)) {
            return;
        }
        facts.add(name + ": " + schema.path("type").asString());
        List<JsonNode> path = new ArrayList<>(enclosing);
        path.add(schema);
        addSchema(api, name + "[]", schema.path("items"), path, facts);
        for (var field : schema.path("properties").properties()) {
            addSchema(api, name + "." + field.getKey(), field.getValue(), path, facts);
        }
    }

    private static JsonNode resolve(JsonNode api, JsonNode node) {
        return node.has("$ref") ? api.at(node.get("$ref").asString().substring(1)) : node;
    }
}
