#!/usr/bin/python3
"""Checks that the model of ops/faults mixed accepts exactly what Ashlar's guarantees allow."""

import pathlib
import random
import struct
import sys
import unittest
import zlib

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from testing.mixed.capture import Capture  # noqa: E402
from testing.mixed.content import SECTOR, content  # noqa: E402
from testing.mixed.deck import Deck, share  # noqa: E402
from testing.mixed.device_log import BLOCK, CLASSES, damage  # noqa: E402
from testing.mixed.errors import Violation  # noqa: E402
from testing.mixed.image import Image, check_diff  # noqa: E402
from testing.mixed.volume import Volume  # noqa: E402

SIZE = 8 * SECTOR


def new_volume(power_may_fail=False):
    volume = Volume("v", Image(SIZE))
    volume.power_may_fail = power_may_fail
    return volume


def write(volume, sector=0, fua=False):
    change = volume.request("write", range(sector, sector + 1), fua)
    volume.acknowledge(change)
    return change.tag


def read(model, tag, sector=0):
    return model.observe("test", sector, content(tag, range(sector, sector + 1)))


class VolumeTest(unittest.TestCase):
    def test_accepts_only_the_last_acknowledged_write(self):
        volume = new_volume()
        old, new = write(volume), write(volume)
        read(volume, new)
        with self.assertRaisesRegex(Violation, f"holds write {old}, not"):
            read(volume, old)

    def test_refuses_the_bytes_of_another_sector(self):
        volume = new_volume()
        change = volume.request("write", range(2))
        volume.acknowledge(change)
        with self.assertRaises(Violation):
            volume.observe("test", 0, content(change.tag, range(1, 2)))

    def test_a_read_decides_the_outcome_of_a_failed_write(self):
        for applied in (True, False):
            volume = new_volume()
            old, change = write(volume), volume.request("write", range(1))
            volume.fail(change)
            read(volume, change.tag if applied else old)
            with self.assertRaises(Violation):
                read(volume, old if applied else change.tag)

    def test_a_power_cut_reverts_only_to_the_last_flush(self):
        volume = new_volume(power_may_fail=True)
        older, flushed = write(volume), write(volume)
        volume.flush_succeeded("test")
        write(volume)
        with self.assertRaises(Violation):
            read(volume, older)
        self.assertEqual(1, read(volume, flushed))

    def test_a_power_cut_does_not_revert_a_write_with_fua(self):
        volume = new_volume(power_may_fail=True)
        write(volume, fua=True)
        with self.assertRaises(Violation):
            read(volume, 0)

    def test_a_flush_must_report_a_loss_that_was_read(self):
        volume = new_volume(power_may_fail=True)
        write(volume)
        read(volume, 0)
        with self.assertRaisesRegex(Violation, "the next flush succeeded"):
            volume.flush_succeeded("test")

    def test_a_reported_loss_may_be_read_before_or_after_the_flush(self):
        volume = new_volume(power_may_fail=True)
        write(volume, 0)
        second = write(volume, 1)
        read(volume, 0, 0)
        volume.flush_failed()
        volume.flush_succeeded("test")
        read(volume, 0, 1)
        volume.flush_succeeded("test")
        with self.assertRaises(Violation):
            read(volume, second, 1)

    def test_a_failed_flush_excuses_nothing_without_a_power_cut(self):
        volume = new_volume()
        write(volume)
        volume.flush_failed()
        with self.assertRaises(Violation):
            read(volume, 0)


class CaptureTest(unittest.TestCase):
    def test_holds_what_came_before_and_nothing_from_after(self):
        volume = new_volume()
        before = write(volume)
        with Capture([volume]) as capture:
            during = write(volume)
        after = write(volume)
        for tag in (before, during):
            read(capture.image(volume, SIZE), tag)
        for tag in (0, after):
            with self.assertRaises(Violation):
                read(capture.image(volume, SIZE), tag)

    def test_may_lack_unflushed_writes_after_a_power_cut(self):
        volume = new_volume(power_may_fail=True)
        flushed = write(volume)
        volume.flush_succeeded("test")
        write(volume)
        with Capture([volume]) as capture:
            pass
        read(capture.image(volume, SIZE), flushed)
        with self.assertRaises(Violation):
            read(capture.image(volume, SIZE), 0)

    def test_has_a_size_that_the_volume_had(self):
        volume = new_volume()
        with Capture([volume]) as capture:
            volume.image.grow(2 * SIZE)
        self.assertEqual(2 * SIZE, capture.image(volume, 2 * SIZE).size)
        for size in (SIZE - SECTOR, 3 * SIZE):
            with self.assertRaises(Violation):
                capture.image(volume, size)

    def test_a_group_never_holds_a_write_without_an_earlier_one(self):
        first, second = new_volume(), new_volume()
        with Capture([first, second]) as capture:
            earlier, later = write(first), write(second)

        def check(*tags):
            images = {volume: capture.image(volume, SIZE) for volume in (first, second)}
            for image, tag in zip(images.values(), tags):
                read(image, tag)
            capture.check_order("s", images)
        check(0, 0)
        check(earlier, 0)
        check(earlier, later)
        with self.assertRaisesRegex(Violation, "lacks a change"):
            check(0, later)


class DiffTest(unittest.TestCase):
    def test_must_cover_writes_to_the_grown_part(self):
        before, after = Image(SIZE), Image(2 * SIZE)
        after.put(range(9, 10), 5)
        check_diff("test", before, after, [(9 * SECTOR, SECTOR, False)])
        for runs in ([], [(9 * SECTOR, SECTOR, True)]):
            with self.assertRaises(Violation):
                check_diff("test", before, after, runs)


class DamageTest(unittest.TestCase):
    BLOCKS = [content(tag, range(BLOCK // SECTOR)) for tag in range(1, 65)]

    def damaged(self, record_type, entry, block_class, tag=b""):
        """Returns the blocks that are damaged in a log of one record."""
        body = b"".join(entry(zlib.crc32(block)) for block in self.BLOCKS)
        head = struct.pack("<4sBBxB4xI88x", b"ASHR", 1, record_type, bool(tag), len(body)) + body
        log = bytearray(head + b"".join(block + tag for block in self.BLOCKS))
        damage(log, block_class)
        middles = range(len(head) + BLOCK // 2, len(log), BLOCK + len(tag))
        for at, block in zip(middles, self.BLOCKS):
            self.assertEqual(block not in log, log[at] != block[BLOCK // 2])
        self.assertEqual(head, log[:len(head)])
        return [block for block in self.BLOCKS if block not in log]

    def test_damages_each_block_in_one_class_whatever_record_holds_it(self):
        write = 1, struct.Struct("<I").pack
        copy = 3, lambda checksum: struct.pack("<xBHI8x", 1, 0, checksum)
        by_class = [self.damaged(*write, each) for each in range(CLASSES)]
        self.assertEqual(sorted(self.BLOCKS), sorted(sum(by_class, [])))
        self.assertEqual(by_class, [self.damaged(*copy, each) for each in range(CLASSES)])
        self.assertEqual(by_class, [self.damaged(*copy, each, bytes(8)) for each in range(CLASSES)])


class DeckTest(unittest.TestCase):
    def test_deals_every_card_in_each_pass_and_in_the_order_of_its_seed(self):
        def deal(seed):
            deck = Deck("abcdefgh", random.Random(seed))
            return [deck.draw() for _ in range(16)]
        self.assertEqual(deal(1), deal(1))
        self.assertNotEqual(deal(1), deal(2))
        self.assertEqual(list("abcdefgh"), sorted(deal(1)[:8]))
        self.assertEqual(list("abcdefgh"), sorted(deal(1)[8:]))

    def test_puts_every_card_into_one_share_and_leaves_no_share_empty(self):
        for parts in range(1, 9):
            shares = [share("hgfedcba", part + 5, parts) for part in range(parts)]
            self.assertEqual(list("abcdefgh"), sorted(sum(shares, [])))
            self.assertTrue(all(shares))


if __name__ == "__main__":
    unittest.main()
