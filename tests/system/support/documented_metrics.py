"""Reads label values from the metrics reference."""
import re

from support.broker import ROOT


def promised_values() -> dict[str, tuple[str, set[str], bool]]:
    """By metric: its last label, the label's values, and whether an active controller has all of them."""
    rows = re.findall(r'^\| `(\w+)` \|[^|]*\| (?:\w+, )*(\w+)[^|:]*: ([^|]*)\|',
                      (ROOT / 'docs/reference/metrics.md').read_text(), re.M)
    return {name: (label, set(re.findall('`(.*?)`', values)), values.startswith('`')) for name, label, values in rows}
