package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests lists of volumes that span several pages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VolumeListsTest extends CatalogFixture {

    private static final List<VolumeState> STATES = List.of(VolumeState.values());
    private static final int VOLUMES = 2 * VolumePages.PAGE + 5;

    private final VolumePages pages = new VolumePages(this::list);
    private List<String> names = List.of();

    @BeforeAll
    void make() {
        registerServers(3);
        for (int i = 0; i < VOLUMES; i++) {
            String name = (i % 3 == 0 ? "db-" : "web-") + i;
            // Volumes with two mirrors stay healthy while their two servers are up.
            catalog.submit(createVolume(name, 1 << 20, i % 10 == 0 ? 3 : 2));
        }
        expire(3);
        names = names(list(new Query.ListVolumes()));
        assertEquals(VOLUMES, names.size());
    }

    private static List<String> names(Answer.Volumes answer) {
        return answer.volumes().stream().map(VolumeRow::name).toList();
    }

    @Test
    void pagesTogetherAreTheWholeList() {
        assertEquals(names, names(pages.all(false)));
        List<Integer> sizes = new ArrayList<>();
        pages.each(false, VolumeSelection.ALL, page -> sizes.add(page.volumes().size()));
        assertEquals(3, sizes.size());
        assertTrue(sizes.stream().allMatch(size -> size <= VolumePages.PAGE), sizes.toString());
    }

    @Test
    void eachSelectionIsWhatFiltersTheWholeList() {
        Random random = new Random(7);
        Answer.Volumes all = list(new Query.ListVolumes(true, VolumeSelection.ALL));
        for (int round = 0; round < 40; round++) {
            VolumeSelection wanted =
                    new VolumeSelection(
                            List.of("", "db-", "web-1", "nothing").get(random.nextInt(4)),
                            random.nextBoolean()
                                    ? Optional.empty()
                                    : Optional.of(STATES.get(random.nextInt(3))),
                            random.nextBoolean() ? "" : names.get(random.nextInt(VOLUMES)),
                            random.nextBoolean() ? 0 : 1 + random.nextInt(1500));
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < all.volumes().size(); i++) {
                if (wanted.has(all.volumes().get(i), all.healthOf(i))) {
                    expected.add(all.volumes().get(i).name());
                }
            }
            if (wanted.most() > 0 && expected.size() > wanted.most()) {
                expected = expected.subList(0, wanted.most());
            }
            Answer.Volumes found = pages.all(true, wanted);
            assertEquals(expected, names(found), wanted.toString());
            assertEquals(expected.size(), found.health().size());
        }
    }

    @Test
    void pagingFromTheLastNameListsEachVolumeOnce() {
        List<String> seen = new ArrayList<>();
        String after = "";
        do {
            Answer.Volumes page = pages.all(false, VolumeSelection.ALL.after(after, 300));
            seen.addAll(names(page));
            after = page.next();
        } while (!after.isEmpty());
        assertEquals(names, seen);
    }

    @Test
    void aSmallPageIsFullEvenIfVolumesAreFilteredOut() {
        VolumeSelection wanted = new VolumeSelection("", Optional.of(VolumeState.DEGRADED), "", 20);

        Answer.Volumes page = list(new Query.ListVolumes(true, wanted));

        assertEquals(20, page.volumes().size());
        assertEquals(page.volumes().getLast().name(), page.next());
    }

    @Test
    void findsOneByItsName() {
        assertEquals(List.of("db-3"), names(pages.all(true, VolumeSelection.named("db-3"))));
    }

    @Test
    void aListWhoseCursorDoesNotAdvanceIsAnError() {
        Iterator<String> cursors = List.of("a", "b", "a").iterator();
        VolumePages pages =
                new VolumePages(_ -> new Answer.Volumes(List.of(), List.of(), cursors.next()));
        assertFails(ErrorCode.CORRUPT, () -> pages.all(false));
    }

    @Test
    void aListGoesOnAfterTheCursorOfADeletedVolume() {
        Catalog small = catalog(1);
        List.of("a", "b", "c").forEach(name -> small.submit(createVolume(name, 512, 1)));
        VolumePages few = new VolumePages(query -> (Answer.Volumes) small.ask(query));
        String cursor = few.all(false, VolumeSelection.ALL.after("", 2)).next();
        assertEquals(new Answer.Done(), small.submit(new Command.DeleteVolume(cursor, true)));
        assertEquals(List.of("c"), names(few.all(false, VolumeSelection.ALL.after(cursor, 2))));
    }
}
