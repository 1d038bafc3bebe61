package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.newVolume;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.KnownIds;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        registerServers(3);
    }

    @Test
    void placesEveryMirrorOfAnExtentOnItsOwnServerInSync() {
        VolumeView view = addVolume("db", 40 * GIB, 3);

        assertEquals(3, view.extents().size(), "16 + 16 + 8 GiB");
        for (ExtentRow extent : view.extents()) {
            assertEquals(extent.mirrors(), extent.inSync());
            assertEquals(3, servers(view, extent).distinct().count());
        }
        assertEquals(view, view(catalog.ask(new Query.ShowVolume("db"))));
        assertEquals(view, view(catalog.ask(new Query.ReadVolume(view.volume().id()))));
    }

    private static Stream<String> servers(VolumeView view, ExtentRow extent) {
        return extent.mirrors().stream()
                .map(m -> view.locations().get(m))
                .map(LocationRow::server)
                .map(Object::toString);
    }

    @Test
    void makesOneVolumeOfARequestSentTwice() {
        Answer first = catalog.submit(createVolume("db", GIB, 2));
        assertEquals(first, catalog.submit(createVolume("db", GIB, 2)));
        assertEquals(1, list(new Query.ListVolumes()).volumes().size());
    }

    @Test
    void doesNotMakeAVolumeAgainForADelayedRequestAfterItsEnd() {
        catalog.submit(createVolume("db", GIB, 2));
        catalog.submit(new Command.DeleteVolume("db", false));
        refused(ErrorCode.CONFLICT, createVolume("db", GIB, 2));
    }

    @Test
    void refusesATakenName() {
        catalog.submit(createVolume("db", GIB, 2));
        Command other = newVolume("db", GIB, new VolumePolicy(1, 1));
        refused(ErrorCode.ALREADY_EXISTS, "'db'", other);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -512, 511, 513, 65L << 40, Long.MAX_VALUE / 512 * 512})
    void refusesASizeThatIsNotOfSectorsOrAbsurd(long size) {
        refused(ErrorCode.INVALID, createVolume("v", size, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "-a", ".hidden", "a/b", "a b", "a\nb", "ünn"})
    void refusesANameThatCouldNotBeTypedOrPrinted(String name) {
        refused(ErrorCode.INVALID, createVolume(name, GIB, 1));
    }

    @ParameterizedTest
    @CsvSource({"1", "1048577", "-1048576", "17180917760", "2199023255552"})
    void refusesAnExtentSizeOutOfBounds(long extentBytes) {
        Command c = createVolume("v", GIB, extentBytes, new VolumePolicy(1, 1));
        refused(ErrorCode.INVALID, c);
    }

    @Test
    void refusesMoreMirrorsThanServersAndNamesThem() {
        expire(2);
        assertContains(
                refused(ErrorCode.UNPLACEABLE, createVolume("db", GIB, 4)),
                "(server-1, server-3)",
                "server-2");
    }

    @Test
    void prefersDistinctZonesOverFreeSpace() {
        Catalog zones = catalog(0);
        zones.submit(register(1, 1, "a", 900 * GIB));
        zones.submit(register(2, 1, "a", 800 * GIB));
        zones.submit(register(3, 1, "b", 10 * GIB));
        VolumeView view = view(zones.submit(createVolume("db", GIB, 2)));
        assertEquals(
                List.of("server-1", "server-3"), servers(view, view.extents().getFirst()).toList());
    }

    @Test
    void fallsBackToOneZoneWhereThereAreTooFew() {
        Catalog zones = catalog(0);
        zones.submit(register(1, 1, "a", GIB));
        zones.submit(register(2, 1, "a", 2 * GIB));
        VolumeView view = view(zones.submit(createVolume("db", GIB, 2)));
        assertEquals(
                List.of("server-2", "server-1"), servers(view, view.extents().getFirst()).toList());
    }

    @Test
    void spreadsTheExtentsOfAVolume() {
        VolumeView view = addVolume("db", 16 * GIB * 30, 1);
        for (int n = 1; n <= 3; n++) {
            String server = server(n).name();
            assertEquals(
                    10,
                    view.extents().stream()
                            .flatMap(e -> servers(view, e))
                            .filter(server::equals)
                            .count());
        }
    }

    @Test
    void refusesWhatIsBeyondOvercommitAndTakesItAfterADeletion() {
        Catalog small = catalog(0);
        small.submit(register(1, 1, "a", GIB));
        assertInstanceOf(Answer.Volume.class, small.submit(createVolume("a", 8 * GIB, 1)));
        assertEquals(ErrorCode.NO_SPACE, refusal(small.submit(createVolume("b", 8 * GIB, 1))));
        small.submit(new Command.DeleteVolume("a", false).permanently());
        assertInstanceOf(Answer.Volume.class, small.submit(createVolume("b", 8 * GIB, 1)));
    }

    @Test
    void leavesNothingOfADeletedVolumeButItsRequest() {
        Catalog other = catalog(3);
        other.submit(createVolume("db", 40 * GIB, 3));
        assertInstanceOf(
                Answer.Done.class,
                other.submit(new Command.DeleteVolume("db", false).permanently()));

        assertEquals(List.of(), other.tables().volumes().rows());
        assertEquals(List.of(), other.tables().names().rows());
        assertEquals(List.of(), other.tables().extents().rows());
        assertEquals(List.of(), other.tables().locations().rows());
        assertEquals(List.of(Usage.NONE, Usage.NONE, Usage.NONE), other.tables().usage().rows());
        assertEquals(
                ErrorCode.NOT_FOUND,
                refusal(other.submit(new Command.DeleteVolume("db", false).permanently())));
    }

    @Test
    void neverGivesOutAnIdTwice() {
        VolumeView first = addVolume("a", GIB, 3);
        catalog.submit(new Command.DeleteVolume("a", false));
        VolumeView second = addVolume("b", GIB, 3);
        assertTrue(second.volume().id().compareTo(first.volume().id()) > 0);
        assertTrue(
                second.extents().getFirst().mirrors().getFirst().value()
                        > first.extents().getFirst().mirrors().getLast().value());
    }

    @Test
    void deletesAnAttachedVolumeOnlyByForce() {
        VolumeView view = addVolume("db", GIB, 1);
        catalog.submit(acquireLease(view.volume().id(), 1));
        refused(ErrorCode.IN_USE, "127.0.0.1:10801", new Command.DeleteVolume("db", false));
        done(new Command.DeleteVolume("db", true));
    }

    @Test
    void tellsWhichMirrorsAreOnAServer() {
        VolumeView view = addVolume("db", GIB, 3);
        Answer answer = catalog.ask(new Query.ListMirrors(server(2)));
        assertEquals(
                new Answer.MirrorsOn(
                        view.locations().values().stream()
                                .filter(l -> l.server().equals(server(2)))
                                .map(LocationRow::mirror)
                                .toList(),
                        KnownIds.below(4),
                        Map.of(),
                        KnownIds.below(2),
                        0,
                        0,
                        Map.of()),
                answer);
    }

    @Test
    void listsMirrorsAgainOnlyWhenSomeAreGone() {
        catalog.submit(createVolume("db", GIB, 3));
        Answer.MirrorsOn all = mirrorsOn(new Query.ListMirrors(server(2)));
        Query again =
                new Query.ListMirrors(server(2), all.snapshotsEnded(), all.mirrorsGone(), false);
        catalog.submit(createVolume("other", GIB, 3));
        assertEquals(0, mirrorsOn(again).knownMirrors().below(), "nothing is to be dropped");
        catalog.submit(new Command.DeleteVolume("db", false).permanently());
        assertEquals(1, mirrorsOn(again).mirrors().size());
        assertEquals(7, mirrorsOn(again).knownMirrors().below());
    }

    private Answer.MirrorsOn mirrorsOn(Query query) {
        return assertInstanceOf(Answer.MirrorsOn.class, catalog.ask(query));
    }

    private static Command grow(VolumeView volume, long size) {
        return new Command.GrowVolume(volume.volume().id(), size);
    }

    @Test
    void growsTheLastExtentAndPlacesThoseBehindIt() {
        VolumeView before = addVolume("db", 10 * GIB, 2);
        VolumeView after = view(catalog.submit(grow(before, 40 * GIB)));

        assertEquals(40 * GIB, after.volume().sizeBytes());
        assertEquals(before.extents().getFirst(), after.extents().getFirst());
        assertEquals(
                List.of(16 * GIB, 16 * GIB, 8 * GIB),
                List.of(
                        after.volume().extentSize(0),
                        after.volume().extentSize(1),
                        after.volume().extentSize(2)));
        for (ExtentRow extent : after.extents()) {
            assertEquals(2, servers(after, extent).distinct().count());
            assertEquals(extent.mirrors(), extent.inSync());
        }
        assertEquals(new Usage(6, 2 * 40 * GIB), usage(catalog));
        catalog.submit(new Command.DeleteVolume("db", false).permanently());
        assertEquals(Usage.NONE, usage(catalog));
    }

    private static Usage usage(Catalog catalog) {
        return ((Answer.Servers) catalog.ask(new Query.ListServers()))
                .usage().stream()
                        .reduce(
                                Usage.NONE,
                                (a, b) ->
                                        new Usage(
                                                a.mirrors() + b.mirrors(), a.bytes() + b.bytes()));
    }

    @Test
    void growingToWhatItHasIsDoneAndShrinkingIsRefused() {
        VolumeView volume = addVolume("db", GIB, 2);
        assertEquals(volume, view(catalog.submit(grow(volume, GIB))));
        refused(ErrorCode.INVALID, grow(volume, GIB - 512));
        refused(ErrorCode.INVALID, grow(volume, GIB + 1));
        catalog.submit(new Command.DeleteVolume("db", false));
        refused(ErrorCode.NOT_FOUND, grow(volume, 2 * GIB));
    }

    @Test
    void doesNotGrowBeyondTheOvercommitLimit() {
        Catalog small = new Catalog(Cluster.ID);
        small.submit(register(1, 1, "a", GIB));
        VolumeView volume = view(small.submit(createVolume("db", 9 * GIB, 1)));
        assertEquals(ErrorCode.NO_SPACE, refusal(small.submit(grow(volume, 12 * GIB))));
        assertEquals(10 * GIB, view(small.submit(grow(volume, 10 * GIB))).volume().sizeBytes());
    }

    @Test
    void aCoordinatorIsToldOnceThatItsVolumeHasGrown() {
        VolumeView volume = addVolume("db", GIB, 2);
        catalog.submit(acquireLease(volume.volume().id(), 1));
        assertEquals(List.of(), replanned(1));
        catalog.submit(grow(volume, 2 * GIB));
        assertEquals(List.of(volume.volume().id()), replanned(1));

        catalog.submit(releaseLease(volume.volume().id(), 1, 1));
        assertEquals(List.of(), replanned(1));
        catalog.submit(acquireLease(volume.volume().id(), 1));
        assertEquals(List.of(), replanned(1));
    }
}
