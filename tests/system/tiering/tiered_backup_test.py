#!/usr/bin/env python3
"""Backups of topics that are not tiered, read directly from the store."""
import contextlib
import os
import pathlib
import shutil
import time
import unittest

from support import kafka, preload
from backups import LOCAL, backed_up, fetch_committed, write_transaction
from support.restores import jackdaw, restore
from support.tiered import HOUR, LATEST, TieredCluster
from support.waiting import wait_for


def grace_entries(topic):
    return list((topic.cluster.root() / 'obsolete-objects' / 'waiting' / topic.id).glob('*_grace'))


def chains(topic):
    return sorted({path.parent.name for path in topic.objects('.index')})


class Backups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster([
            'jackdaw.remote.storage.snapshot.interval.ms=200', 'jackdaw.remote.storage.orphan.grace.ms=2000',
            'jackdaw.remote.storage.sweep.interval.ms=150', 'log.cleaner.backoff.ms=50']))

    def produce(self, topic, key, value, timestamp_ms):
        def attempt(client):
            client.send_produce(topic.name, 0, kafka.record_batch([value], key=key, timestamp_ms=timestamp_ms))
            return None if client.produce_answer()[1] else True
        self.cluster.ask(attempt)

    def test_active_segment_failover_and_delete_records(self):
        unselected = self.cluster.topic('unselected', **LOCAL).write_tail()
        topic = self.cluster.topic('all', jackdaw_remote_backup='all', **LOCAL).write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        wait_for(lambda: self.cluster.metric(1, 'jackdaw_remote_backup_bytes_total') > 0)
        first = chains(topic)
        topic.move(2, 1, 3)
        topic.write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        self.assertEqual(chains(topic), first)
        topic.delete_records(10)
        wait_for(lambda: backed_up(topic), topic.written[10:])
        self.assertEqual(unselected.objects(), [])

    def test_all_uploads_the_active_segment_of_a_tiered_topic(self):
        default = self.cluster.topic('tiered-default').write_tail()
        topic = self.cluster.topic('tiered-all', jackdaw_remote_backup='all').write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        self.assertEqual(default.objects('.log'), [])

    def test_tombstone_removed_during_an_outage_starts_a_chain(self):
        topic = self.cluster.topic('compacted', cleanup_policy='compact', delete_retention_ms=0,
                                   min_cleanable_dirty_ratio=0, **LOCAL)
        times = iter(range(topic.timestamp_ms, int(time.time() * 1000), HOUR))   # each batch starts a segment
        began = time.monotonic()
        self.produce(topic, b'deleted', b'secret', next(times))
        wait_for(lambda: backed_up(topic), [(0, b'secret')])
        first = chains(topic)

        def has_tombstone():
            self.produce(topic, b'other', b'value', next(times))
            time.sleep(0.1)
            data = self.cluster.ask(lambda client: client.fetch(topic.name, 0, 1)[1] or None)
            return b'deleted' in data
        with self.cluster.store_outage():
            self.produce(topic, b'deleted', None, next(times))
            wait_for(has_tombstone, False)
            self.assertGreater(time.monotonic() - began, 24 * 0.150)   # the cleaner waits for 24 sweep intervals
            wait_for(lambda: self.cluster.metric(1, 'jackdaw_remote_backup_lag_seconds') > 0)
        wait_for(lambda: first[0] in chains(topic), False)
        wait_for(lambda: {value for _, value in backed_up(topic) or ()}, {b'value'})
        self.cluster.brokers[1].said('Backup restarted')

    def test_idle_backup_is_verified(self):
        topic = self.cluster.topic('idle', jackdaw_remote_backup='all', **LOCAL).write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        time.sleep(1)   # the verification after the upload
        topic.objects('.log')[0].unlink()
        wait_for(lambda: backed_up(topic), topic.written)

    def test_slow_upload_releases_deleted_segments(self):
        def deleted_but_open():
            targets = set()
            for link in pathlib.Path(f'/proc/{self.cluster.brokers[1].process.pid}/fd').iterdir():
                with contextlib.suppress(OSError):
                    targets.add(os.readlink(link))
            return sum('/slow-0/' in name and '.log' in name and name.endswith('(deleted)') for name in targets)
        topic = self.cluster.topic('slow', replicas=(1,), **LOCAL).write_segments(20, 10_000).write_tail()
        self.cluster.configure(remote_log_manager_copy_max_bytes_per_second=20_000)
        self.addCleanup(self.cluster.configure, remote_log_manager_copy_max_bytes_per_second=None)
        topic.configure(jackdaw_remote_backup='all')
        wait_for(lambda: bool(topic.objects()))
        topic.delete_records(200)
        wait_for(lambda: len(list(self.cluster.brokers[1].data.glob('slow-0/*.log*'))), 1)
        wait_for(lambda: deleted_but_open() <= 1, timeout_s=30)   # uploading all of them would take 100 s

    def test_obsolete_backup_is_deleted_after_the_grace_period(self):
        cluster = self.enterContext(TieredCluster([
            'jackdaw.remote.storage.snapshot.interval.ms=200', f'jackdaw.remote.storage.orphan.grace.ms={HOUR}',
            'jackdaw.remote.storage.sweep.interval.ms=150']))
        topic = cluster.topic('obsolete', jackdaw_remote_backup='all', **LOCAL).write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        root = cluster.root()
        mark = root / 'obsolete-backups' / root.name / topic.id
        topic.configure(jackdaw_remote_backup='none')
        wait_for(mark.exists)
        topic.configure(jackdaw_remote_backup='all')
        wait_for(mark.exists, False)
        wait_for(lambda: backed_up(topic), topic.written)
        topic.delete()
        wait_for(mark.exists)
        expires_at = int(time.time()) + 2
        os.utime(mark, (expires_at - HOUR // 1000,) * 2)
        wait_for(lambda: topic.objects('.log') + topic.objects('.index'), [])
        self.assertGreaterEqual(time.time(), expires_at)
        wait_for(mark.exists, False)

    def test_broker_clock_does_not_end_the_grace_period(self):
        cluster = TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=200',
                                 f'jackdaw.remote.storage.orphan.grace.ms={HOUR}'])
        clock_ahead = preload.build('clock_ahead.c', cluster.folder)
        for process in cluster.each_process():
            process.environment |= clock_ahead

        def delete(name):
            topic = cluster.topic(name, jackdaw_remote_backup='all', **LOCAL).write_tail()
            wait_for(lambda: backed_up(topic), topic.written)
            topic.delete()
            mark = cluster.root() / 'obsolete-backups' / cluster.root().name / topic.id
            wait_for(mark.exists)
            return topic, mark

        with cluster:
            recent, _ = delete('recent')
            _, mark = delete('expired')
            os.utime(mark, (1, 1))
            wait_for(mark.exists, False)   # so a complete sweep has seen both marks
            self.assertEqual(backed_up(recent), recent.written)


class NewCluster(unittest.TestCase):
    def test_backups_start_in_an_idle_cluster_with_a_slow_voter(self):
        cluster = TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=200'])
        (cluster.controllers or cluster.brokers)[3].environment |= preload.build('slow_sync.c', cluster.folder)
        with cluster:
            topic = cluster.topic('first', replicas=(1,), jackdaw_remote_backup='all', **LOCAL).write_tail()
            wait_for(lambda: backed_up(topic), topic.written)


class LostRecords(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster([
            'jackdaw.remote.storage.snapshot.interval.ms=200', f'jackdaw.remote.storage.orphan.grace.ms={HOUR}']))

    def purge_and_change_leader(self, topic, before):
        """The store outage keeps the old leader from deleting the purged objects, so it lasts until that broker knows the new one."""
        with self.cluster.store_outage():
            topic.delete_records(before)
            topic.move(1)
            with self.cluster.client(3) as old_leader:
                wait_for(lambda: old_leader.metadata([topic.name])[1][topic.name][1][0][1], 1)

    def test_a_large_purge_before_a_leader_change_is_not_a_loss(self):
        topic = self.cluster.topic('purged', replicas=(3, 1), jackdaw_remote_backup='all', **LOCAL).write_segments(33)
        wait_for(lambda: backed_up(topic), topic.written)
        self.purge_and_change_leader(topic, 320)
        self.cluster.brokers[1].said(r'Keeping backup objects .*\(partition=purged-0 first_offset=0 backup_end=320')

    def test_objects_outlive_a_log_start_offset_of_an_earlier_leader(self):
        topic = self.cluster.topic('removed', replicas=(3, 1), jackdaw_remote_backup='all', **LOCAL).write_segments(5)
        wait_for(lambda: backed_up(topic), topic.written)
        chain = topic.objects('.log')[0].parent
        self.purge_and_change_leader(topic, 20)
        self.cluster.brokers[1].said(r'Keeping backup objects .*\(partition=removed-0 first_offset=0 backup_end=20')
        topic.delete_records(30)
        wait_for(lambda: backed_up(topic), topic.written[:20] + topic.written[30:])
        [mark] = chain.glob('keep-*')
        kept = {'topic': 'removed', 'partition': 0, 'start': 0, 'end': 20, 'prefix': f'{chain.relative_to(self.cluster.store)}/'}
        root = self.cluster.root()
        wait_for(lambda: any(root.glob('metadata/*.snapshot')) and kept in restore(self.cluster.store, '--latest')['kept_backup_objects'])

        topic.move(3, 1)
        self.purge_and_change_leader(topic, 40)
        self.cluster.brokers[1].said(r'Keeping backup objects .*\(partition=removed-0 first_offset=30')
        dump = jackdaw('log', 'dump', '--deep', '--print', *map(str, topic.objects('.log')[:2])).stdout
        self.assertEqual([value for _, value in topic.written if value.decode() in dump],
                         [value for _, value in topic.written[:20]])

        [entry] = [entry for entry in grace_entries(topic) if f'_{0:020}_{20:020}_' in entry.name]
        entry.unlink()   # release 0.3.0 stores only the mark
        topic.move(2)
        wait_for(entry.exists)
        os.utime(entry, (1, 1))
        wait_for(mark.exists, False)
        topic.write_tail()
        wait_for(lambda: backed_up(topic), topic.written[30:])
        self.assertEqual(chains(topic), [chain.name])

    def replace_disk(self, node):
        broker = self.cluster.brokers[node]
        broker.kill()
        shutil.rmtree(broker.data)
        broker.launch()
        self.cluster.wait_for()
        return broker

    def elect_unclean(self, topic):
        elect = ('-b', self.cluster.servers(), 'topic', 'elect', f'{topic.name}:0', '--unclean', '--yes')
        wait_for(lambda: (run := jackdaw(*elect)).returncode == 0 and 'NOT_NEEDED' not in run.stdout)

    def test_empty_partition_needs_no_store_after_a_power_loss(self):
        cluster = self.cluster
        topic = cluster.topic('empty', replicas=(3, 2), jackdaw_remote_backup='all', **LOCAL)
        brokers = [cluster.brokers[node] for node in (3, 2)]
        wait_for(lambda: all(any(pathlib.Path(broker.data).rglob('empty-0')) for broker in brokers))
        cluster.wait_for_claim()
        # A broker detects a power loss by the boot ID.
        boot = pathlib.Path('/proc/sys/kernel/random/boot_id').read_bytes().strip()
        with cluster.store_outage():
            for broker in brokers:
                broker.kill()
            for broker in brokers:
                for file in filter(pathlib.Path.is_file, pathlib.Path(broker.data).rglob('*')):
                    if file.stat().st_size < 100_000 and boot in file.read_bytes():
                        file.write_bytes(file.read_bytes().replace(boot, b'0' * 8 + boot[8:]))
                broker.launch()
            self.assertEqual(topic.write_tail().read(), topic.written)
        cluster.wait_for()

    def test_stale_replica_aborts_its_open_transaction_because_the_backup_can_lag(self):
        cluster = self.cluster
        topic = cluster.topic('stale', replicas=(3, 2), jackdaw_remote_backup='all', **LOCAL).write_tail()
        ids = write_transaction(topic, 'surviving', None)
        cluster.brokers[2].stop()
        topic.write_tail()
        wait_for(lambda: [int(path.name[:20]) for path in topic.objects('.index')[-1:]], [21])
        cluster.brokers[3].kill()
        shutil.rmtree(cluster.brokers[3].data)
        cluster.brokers[2].launch()
        cluster.brokers[3].launch()
        cluster.wait_for()
        claims = set(cluster.root().glob('cluster-owner-*'))   # a restarted broker trusts only a later claim
        wait_for(lambda: any(claim.exists() for claim in claims), False)
        self.elect_unclean(topic)
        wait_for(lambda: fetch_committed(topic)['last_stable_offset'] >= 22)
        self.assertEqual([aborted['first_offset'] for aborted in fetch_committed(topic)['aborted_transactions']], [10])
        with self.assertRaisesRegex(ValueError, 'PRODUCER_FENCED|INVALID_PRODUCER_EPOCH'):
            cluster.request('end_txn', 1, committed=True, **ids)

    def test_lost_partition_continues_from_its_backup(self):
        cluster = self.cluster
        topic = cluster.topic('lost', replicas=(3,), jackdaw_remote_backup='all', **LOCAL).write_tail()
        for name, committed, end in ('aborted', False, 12), ('committed', True, 14), ('open', None, 15):
            producer = write_transaction(topic, name, committed)['producer_id']
            topic.wait_for_offset(LATEST, end)
        wait_for(lambda: [int(path.name[:20]) for path in topic.objects('.index')[-1:]], [15])
        first = chains(topic)
        broker = self.replace_disk(3)
        with cluster.store_outage():
            self.elect_unclean(topic)
            broker.said(r'Failed to load lost records from the backup \(partition=lost-0')
            broker.stop()   # the next election can be clean
        broker.launch()
        topic.wait_for_offset(LATEST, 16)
        broker.said(rf'Aborting a transaction .*partition=lost-0 producer_id={producer} .*first_offset=14 last_offset=14',
                    rf'aborted at the end of a backup .*topic=lost partition=0 producer_id={producer} first_offset=14 last_offset=14')
        topic.move(1)
        partition = fetch_committed(topic)
        self.assertEqual(partition['last_stable_offset'], 16)
        self.assertEqual([aborted['first_offset'] for aborted in partition['aborted_transactions']], [10, 14])
        self.assertEqual(list(kafka.read_batches(partition['records']))[:10], topic.written)
        wait_for(lambda: int(topic.objects('.index')[-1].name[:20]), 16)
        self.assertEqual(chains(topic), first)

    def test_chain_outlives_an_unclean_election_without_the_store(self):
        cluster = self.cluster
        topic = cluster.topic('wiped', replicas=(3,), jackdaw_remote_backup='all', **LOCAL).write_tail().write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        lost, topic.written = topic.written, []
        chain = topic.objects('.log')[0].parent
        broker = self.replace_disk(3)
        with cluster.store_outage():
            self.elect_unclean(topic)
            broker.said(r'Failed to load lost records from the backup \(partition=wiped-0')
            topic.configure(jackdaw_remote_allow_missing_state='true')
            topic.write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        broker.said(r'Backup has records that the log has lost \(partition=wiped-0')
        topic.move(1)
        time.sleep(2)   # several checkpoints
        self.assertEqual([record for path in sorted(chain.glob('*.log'))
                          for record in kafka.read_batches(path.read_bytes())], lost)
        wait_for(lambda: len(grace_entries(topic)), 1)
        os.utime(grace_entries(topic)[0], (1, 1))
        wait_for(lambda: [path for path in topic.objects() if path.parent == chain], [])
        self.assertEqual(backed_up(topic), topic.written)


if __name__ == '__main__':
    unittest.main()
