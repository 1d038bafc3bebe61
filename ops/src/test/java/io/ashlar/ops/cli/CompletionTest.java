package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.tool.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionTest extends OnFakeSite {

    /** Completes each line of its input. The stand-in for ashlar offers its arguments. */
    private static final String SHELL =
            """
            ashlar() { echo "$*"; }
            while IFS='|' read -r COMP_LINE _; do
              read -ra COMP_WORDS <<<"$COMP_LINE"
              COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) COMP_POINT=${#COMP_LINE} COMPREPLY=()
              _ashlar_names 2>/dev/null
              echo "$COMP_LINE|${COMPREPLY[*]}"
            done <<<"$1"
            """;

    @Test
    void bashAsksForTheNamesThatFitTheArgument(@TempDir Path scratch) throws Exception {
        String cases =
                """
                ashlar vol|volume
                ashlar server --resync-r|--resync-rate
                ashlar volume show |names VOLUME --prefix=
                ashlar volume grow --size 1GiB --reconnect d|names VOLUME --prefix=d
                ashlar volume rename db d|
                ashlar volume handover db --to=s|names SERVER --prefix=s
                ashlar snapshot create a@b db@m|names SNAPSHOT --prefix=db@m
                ashlar backup run a,d|a,names VOLUME --prefix=d
                ashlar --metadata 'h:1' server drain --tls=t s|--metadata h:1 --tls t names SERVER --prefix=s\
                """;
        Path script =
                Files.writeString(scratch.resolve("script"), ashlar("completion bash") + SHELL);

        assertEquals(cases, new Tool("bash", "bash").run(script.toString(), cases).strip());
    }

    private List<String> names(String words) {
        return ashlar("names --timeout 1min " + words).lines().toList();
    }

    @Test
    void listsTheNamesWithAPrefix() {
        List.of("data", "db", "log").forEach(name -> create(name, 1));
        ashlar("snapshot create db@monday");
        ashlar("snapshot create db@friday");
        ashlar("settings --undelete-period 1d");
        ashlar("volume delete log --yes");

        assertEquals(List.of("data", "db"), names("VOLUME"));
        assertEquals(List.of("data@", "db@"), names("SNAPSHOT --prefix=d"));
        assertEquals(List.of("db@monday", "db@friday"), names("SNAPSHOT --prefix=db"));
        assertEquals(List.of("db@monday"), names("VOLUME_OR_SNAPSHOT --prefix=db@m"));
        assertEquals(List.of("server-2"), names("VOLUME_OR_SERVER --prefix=server-2"));
        assertContains(names("DELETED_VOLUME").getFirst(), "log~");
    }

    @Test
    void printsNothingIfTheClusterRefusesOrHangs() {
        assertEquals(List.of(), names("SNAPSHOT --prefix=missing@"));
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        site.beforeQuery = _ -> ended.join();
        assertEquals("", ashlar("names SERVER --timeout 0"));
        ended.complete(true);
    }
}
