package io.ashlar.ops.backup.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps an encoded block map ({@code Leaf}) small. Many blocks are in the same compressed chunk,
 * and many chunks are in the same pack object. This class lists the chunks' locations in a numbered
 * table, so that each location and each pack name is stored only once.
 */
final class PlaceTable {

    private final Map<Place, Integer> places = new LinkedHashMap<>();
    private final Map<String, Integer> packs = new LinkedHashMap<>();

    void add(Place place) {
        places.putIfAbsent(place, places.size());
        packs.putIfAbsent(place.pack(), packs.size());
    }

    int indexOf(Place place) {
        return Objects.requireNonNull(places.get(place));
    }

    void write(BytesOut out) {
        out.number(packs.size());
        packs.keySet().forEach(out::text);
        out.number(places.size());
        for (Place place : places.keySet()) {
            out.number(Objects.requireNonNull(packs.get(place.pack())));
            out.number(place.offset());
            out.number(place.length());
        }
    }

    static List<Place> read(BytesIn in) {
        List<String> packs = new ArrayList<>();
        int names = in.number();
        for (int i = 0; i < names; i++) {
            packs.add(in.text());
        }
        List<Place> places = new ArrayList<>();
        int count = in.number();
        for (int i = 0; i < count; i++) {
            places.add(new Place(packs.get(in.number()), in.number(), in.number()));
        }
        return places;
    }
}
