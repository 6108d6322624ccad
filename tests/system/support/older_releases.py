"""The recorded data directories of earlier releases, and the configuration that opens them."""
import pathlib

RELEASES = pathlib.Path(__file__).resolve().parents[1] / 'releases'
# What is recorded gets old, and must not expire for that.
SETTINGS = ('log.dirs=a,b', 'log.retention.ms=-1', 'offsets.retention.minutes=2147483647', 'group.initial.rebalance.delay.ms=0')
