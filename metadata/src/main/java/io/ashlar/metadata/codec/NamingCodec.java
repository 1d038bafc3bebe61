package io.ashlar.metadata.codec;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.proto.Events;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Encodes and decodes labels, and the commands and events that rename or label a volume. */
final class NamingCodec {

    private NamingCodec() {}

    static List<Rows.Label> encode(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(label ->
                        Rows.Label.newBuilder()
                                .setKey(label.getKey())
                                .setValue(label.getValue())
                                .build())
                .toList();
    }

    static Map<String, String> labels(List<Rows.Label> p) {
        Map<String, String> labels = new HashMap<>();
        for (Rows.Label label : p) {
            if (labels.put(label.getKey(), label.getValue()) != null) {
                throw new IllegalArgumentException("a label appears twice");
            }
        }
        return labels;
    }

    static Requests.RenameVolume encode(Command.RenameVolume c) {
        return Requests.RenameVolume.newBuilder()
                .setName(c.name())
                .setNewName(c.newName())
                .setForce(c.force())
                .build();
    }

    static Command decode(Requests.RenameVolume p) {
        return new Command.RenameVolume(p.getName(), p.getNewName(), p.getForce());
    }

    static Requests.SetLabels encode(Command.SetLabels c) {
        return Requests.SetLabels.newBuilder()
                .setVolume(c.volume())
                .addAllSet(encode(c.set()))
                .addAllRemove(c.remove())
                .build();
    }

    static Command decode(Requests.SetLabels p) {
        return new Command.SetLabels(
                p.getVolume(), labels(p.getSetList()), Set.copyOf(p.getRemoveList()));
    }

    static Events.VolumeRenamed encode(Event.VolumeRenamed e) {
        return Events.VolumeRenamed.newBuilder()
                .setVolume(e.volume().value())
                .setFrom(e.from())
                .setTo(e.to())
                .setRelease(e.release())
                .build();
    }

    static Event decode(Events.VolumeRenamed p) {
        return new Event.VolumeRenamed(
                new VolumeId(p.getVolume()), p.getFrom(), p.getTo(), p.getRelease());
    }

    static Events.VolumeLabelled encode(Event.VolumeLabelled e) {
        return Events.VolumeLabelled.newBuilder()
                .setVolume(e.volume().value())
                .addAllExpected(encode(e.expected()))
                .addAllNext(encode(e.next()))
                .build();
    }

    static Event decode(Events.VolumeLabelled p) {
        return new Event.VolumeLabelled(
                new VolumeId(p.getVolume()), labels(p.getExpectedList()), labels(p.getNextList()));
    }
}
