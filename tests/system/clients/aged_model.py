"""What a partition must contain, derived only from what was written to it and from the rules of compaction."""
import dataclasses
from collections.abc import Iterator

from aged_batches import Record


@dataclasses.dataclass
class Transaction:
    first_offset: int
    is_committed: bool | None = None   # None while it is open


@dataclasses.dataclass
class DataBatch:
    base: int
    records: list[Record]   # those that compaction has not removed
    transaction: Transaction | None = None

    def is_aborted(self) -> bool:
        return self.transaction is not None and self.transaction.is_committed is False


@dataclasses.dataclass
class Model:
    start: int = 0
    end: int = 0
    batches: list[DataBatch] = dataclasses.field(default_factory=list)
    written: list[Record] = dataclasses.field(default_factory=list)   # including those that compaction has removed

    def append(self, records: list[Record], transaction: Transaction | None = None) -> None:
        self.batches.append(DataBatch(records[0].offset, records, transaction))
        self.written += records
        self.end = records[-1].offset + 1

    def complete(self, transaction: Transaction, is_committed: bool) -> None:
        transaction.is_committed = is_committed
        self.end += 1   # the marker

    def compact(self, removes_tombstones: bool) -> None:
        """Compacts the whole log, which must have no open transaction."""
        latest = {record.key: record.offset for record in self.records(read_committed=True) if record.key is not None}
        for batch in self.batches:
            batch.records = [record for record in batch.records if latest.get(record.key) == record.offset
                             and (record.value is not None or not removes_tombstones)]

    def end_offset(self, read_committed: bool) -> int:
        """The last stable offset or the high watermark."""
        open_offsets = (batch.base for batch in self.batches if batch.transaction and batch.transaction.is_committed is None)
        return next(open_offsets, self.end) if read_committed else self.end

    def records(self, read_committed: bool = False) -> Iterator[Record]:
        """What a consumer must get from the log start offset on."""
        end = self.end_offset(read_committed)
        for batch in self.batches:
            if not (read_committed and batch.is_aborted()):
                yield from (record for record in batch.records if self.start <= record.offset < end)

    def record_counts(self) -> dict[int, int]:
        """By base offset, for the data batches that still have records."""
        return {batch.base: len(batch.records) for batch in self.batches if batch.records}
