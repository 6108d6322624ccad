"""Parses the report of `jackdaw storage restore`."""
import datetime
import re


def checkpoint_time(report: str) -> float:
    """0 if the report has none."""
    found = re.search(r'^checkpoint time +(\d\S+)', report, re.M)
    return datetime.datetime.fromisoformat(found[1]).timestamp() if found else 0


def restore_point(report: str) -> dict[tuple[str, int], tuple[int, int]]:
    """{(topic, partition): (start, end)}"""
    table = report.partition('Restore point.')[2].partition('\n\n')[0]
    return {(topic, int(index)): (int(start), int(end))
            for topic, index, start, end in re.findall(r'^(\S+) +(\d+) +(\d+) +(\d+) ', table, re.M)}
