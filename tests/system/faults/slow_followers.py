"""How long a leader may keep a recovered follower out of its ISRs, by docs/operations/failover.md, "Slow brokers"."""
import datetime
import re

EXCLUSION_MIN_S, EXCLUSION_MAX_S = 10, 320
RELAPSE_PERIOD = datetime.timedelta(minutes=10)
EVENT = re.compile(r'^(\S+ \S+) .*Follower (no longer )?slow .*follower=(\d+)', re.M)


def exclusion_limit_s(server_log: str) -> int:
    """For the followers that the leader still considers slow, or 0 if there are none."""
    limits: dict[str, int] = {}
    recovered_at: dict[str, datetime.datetime] = {}
    slow: set[str] = set()
    for text, is_recovery, follower in EVENT.findall(server_log.rpartition('Kafka Server started')[2]):
        at = datetime.datetime.fromisoformat(text)
        if is_recovery:
            recovered_at[follower] = at
            slow.discard(follower)
            continue
        is_relapse = follower in recovered_at and at - recovered_at[follower] < RELAPSE_PERIOD
        limits[follower] = min(2 * limits[follower], EXCLUSION_MAX_S) if is_relapse else EXCLUSION_MIN_S
        slow.add(follower)
    return max((limits[follower] for follower in slow), default=0)
