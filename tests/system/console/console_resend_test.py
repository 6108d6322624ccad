#!/usr/bin/env python3
"""Bulk resend through the admin API."""
import time
import unittest
import zlib

from support.console import Consoles
from support.waiting import wait_until


def letter(topic):
    return [{'key': 'own', 'value': 'kept'}, {'key': '__connect.errors.topic', 'value': topic}]


def offsets(entries):
    return [at for entry in entries for at in range(entry['first_offset'], entry['last_offset'] + 1)]


class Resend(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles())
        cls.api = cls.cluster.api()

    def create(self, topic, partitions=1, configs=()):
        with self.cluster.client() as client:
            client.create_topic(topic, partitions, list(configs))
        for node in self.cluster.nodes:
            wait_until(lambda node=node: self.cluster.api(node).request('GET', f'/topics/{topic}/records').status == 200)

    def fill(self, topic, count):
        self.create(topic)
        for n in range(count):
            self.api.post(f'/topics/{topic}/records', {'value': str(n)})

    def read(self, topic):
        def complete():
            page = self.api.get(f'/topics/{topic}/records', order='oldest', limit=1000)
            return not page['next_cursor'] and page
        return wait_until(complete)['items']

    def values(self, topic):
        return [record['value'] for record in self.read(topic)]

    def step(self, topic, body, token=None, node=1):
        def attempt():
            response = self.cluster.api(node).request('POST', f'/topics/{topic}/resend', {**body, 'token': token})
            self.assertIn(response.status, (200, 429, 503, 504), response.body)
            return response.status == 200 and response.body
        return wait_until(attempt)

    def finish(self, topic, body, token=None):
        """Sends each token to two nodes, as a client does after a lost response."""
        steps = [self.step(topic, body, token)]
        while token := steps[-1]['next_token']:
            self.step(topic, body, token, node=2)
            steps.append(self.step(topic, body, token, node=3))
            self.assertIsNone(steps[-1]['uncertain'])
        return steps

    def test_repeated_steps_resend_200_dead_letter_records_once(self):
        for topic, partitions in (('dlq', 2), ('orders', 3), ('refunds', 1), ('unconfirmed', 1)):
            self.create(topic, partitions)
        for n in range(200):
            self.api.post('/topics/dlq/records', {'key': f'k{n % 14}', 'value': str(n), 'partition': n % 2,
                                                  'headers': letter('orders' if n % 5 else 'refunds')})
        for headers in (letter('unconfirmed'), letter('absent'), []):
            self.api.post('/topics/dlq/records', {'value': 'other', 'partition': 0, 'headers': headers})
        body = {'search': {}, 'remove_dead_letter_headers': True}
        pages = [self.api.post('/topics/dlq/resend/preview', body)]
        while pages[-1]['next_token']:
            pages.append(self.api.post('/topics/dlq/resend/preview', {**body, 'token': pages[-1]['next_token']}))
        counts = {}
        for row in (row for page in pages for row in page['destinations']):
            counts[row['topic']] = counts.get(row['topic'], 0) + row['records']
            self.assertEqual(row['problem'] is not None, row['topic'] == 'absent')
        self.assertEqual(counts, {'orders': 160, 'refunds': 40, 'unconfirmed': 1, 'absent': 1})
        self.api.post('/topics/dlq/records', {'value': 'failed again', 'headers': letter('orders')})

        steps = self.finish('dlq', {**body, 'snapshot': pages[0]['snapshot'], 'confirmed_topics': ['orders', 'refunds'],
                                    'records_per_second': 30})
        self.assertEqual((steps[-1]['resent_records'], steps[1]['wait_ms']), (200, 1000))
        self.assertEqual([at for step in steps for at in offsets(step['skipped'])], [100, 101, 102])
        orders = self.read('orders')
        self.assertEqual(sorted(int(record['value']) for record in orders + self.read('refunds')), list(range(200)))
        self.assertEqual({header['key'] for record in orders for header in record['headers']}, {'own'})
        self.assertEqual([int(r['value']) for r in orders if r['key'] == 'k1'], [n for n in range(1, 200, 14) if n % 5])
        self.assertEqual(self.read('unconfirmed'), [])

    def test_preview_of_many_partitions_stays_within_the_memory_limit(self):
        cluster = self.enterContext(Consoles(nodes=1, settings=[f'jackdaw.memory.console.bytes={8 << 20}']))
        api = cluster.api()
        api.post('/topics', {'topic': 'wide', 'partitions': 1000})
        wait_until(lambda: not api.get('/topics/wide/records')['partial'])
        for partition in range(50):
            api.post('/topics/wide/records', {'value': 'v', 'partition': partition})
        body = {'search': {}, 'destination': 'wide'}
        pages = [api.post('/topics/wide/resend/preview', body)]
        while token := pages[-1]['next_token']:
            pages.append(api.post('/topics/wide/resend/preview', {**body, 'token': token}))
        self.assertEqual(sum(row['records'] for page in pages for row in page['destinations']), 50)

    def test_dead_letter_records_return_to_their_partitions(self):
        self.create('placed.dlq')
        self.create('placed', 3)
        by_key = self.api.post('/topics/placed/records', {'key': 'k', 'value': 'by key'})['partition']
        for topic, partition in (('placed', 0), ('placed', 1), ('placed', 2), ('placed', 3), ('other', (by_key + 1) % 3)):
            headers = [*letter(topic), {'key': '__connect.errors.partition', 'value': str(partition)}]
            value = str(partition) if topic == 'placed' else topic
            self.api.post('/topics/placed.dlq/records', {'key': 'k', 'value': value, 'headers': headers})
        self.finish('placed.dlq', {'search': {}, 'destination': 'placed'})
        self.assertEqual({record['value']: record['partition'] for record in self.read('placed')},
                         {'0': 0, '1': 1, '2': 2, '3': by_key, 'other': by_key, 'by key': by_key})

    def test_every_write_follows_the_hash_of_the_existing_keys(self):
        homes = {f'c-{n}': zlib.crc32(f'c-{n}'.encode()) % 6 for n in range(8)}   # as librdkafka does
        self.create('hashed', 6)
        self.create('hashed.source')
        for key, partition in homes.items():
            self.api.post('/topics/hashed/records', {'key': key, 'value': 'old', 'partition': partition})
        for key in homes:
            self.assertIsNone(self.api.post('/topics/hashed/records', {'key': key, 'value': None})['warning'])
            self.api.post('/topics/hashed.source/records', {'key': key, 'value': 'copy'})
        self.finish('hashed.source', {'search': {}, 'destination': 'hashed'})
        self.assertEqual(sorted((r['key'], r['partition']) for r in self.read('hashed')), sorted([*homes.items()] * 3))

    def test_a_corrected_dead_letter_record_keeps_its_partition(self):
        self.create('corrected', 3)
        self.create('corrected.dlq')
        for n in range(3):
            headers = [*letter('corrected'), {'key': '__connect.errors.partition', 'value': str(n)}]
            self.api.post('/topics/corrected.dlq/records', {'key': 'k', 'value': 'wrong', 'headers': headers})
            sent = self.api.post(f'/topics/corrected.dlq/records/0/{n}/resend', {'topic': 'corrected', 'value': {'text': 'right'}})
            self.assertEqual(sent['partition'], n)

    def test_a_second_incident_does_not_repeat_the_first(self):
        for topic in ('incidents', 'paid', 'held'):
            self.create(topic)

        def resend(letters, confirmed=('paid',), **options):
            for value, headers in letters.items():
                self.api.post('/topics/incidents/records', {'value': value, 'headers': headers})
            steps = self.finish('incidents', {'search': {}, 'confirmed_topics': confirmed, **options})
            return ' '.join(notice for step in steps for notice in step['notices'])
        self.assertEqual(resend({'a': letter('paid'), 'no headers': [], 'b': letter('paid')}), '')
        self.assertIn('Skipped 3 offsets', resend({'c': letter('paid')}))
        self.assertIn('delivered twice', resend({}, search={'offset': 3}, skip_resent=False))
        self.assertEqual(self.values('paid'), list('abcc'))
        resend({'d': letter('held'), 'e': letter('paid')})
        resend({}, ('paid', 'held'))
        self.assertEqual((self.values('held'), self.values('paid')), (['d'], list('abcce')))
        self.assertIn('delivered twice', resend({}, skip_resent=False))
        self.assertEqual(self.values('paid'), list('abcce' + 'abce'))

    def test_rejected_records_are_reported_and_large_batches_are_split(self):
        self.create('mixed')
        self.create('strict', configs=[('cleanup.policy', 'compact'), ('max.message.bytes', '1000')])
        for n in range(12):
            self.api.post('/topics/mixed/records', {'key': None if n == 3 else str(n), 'value': 'x' * (2000 if n == 7 else 300)})
        selection = [{'partition': 0, 'offset': at} for at in (99, *range(1, 12))]
        steps = self.finish('mixed', {'records': selection, 'destination': 'strict'})
        self.assertEqual([[at for step in steps for at in offsets(step[name])] for name in ('rejected', 'skipped')], [[3, 7], [99]])
        self.assertEqual([int(record['key']) for record in self.read('strict')], [1, 2, 4, 5, 6, 8, 9, 10, 11])

    def test_an_old_or_altered_request_writes_nothing(self):
        self.fill('loop', 8)
        body = {'search': {}, 'destination': 'loop', 'records_per_second': 1}
        first = self.finish('loop', body)[0]['next_token']
        self.assertIn('out of date', self.step('loop', body, first)['uncertain'])
        self.api.post('/topics/loop/resend', {**body, 'search': {'text': '1'}, 'token': first}, status=400)
        self.api.post('/topics/loop/resend', {**body, 'token': first[:-1]}, status=400)
        self.assertEqual(self.values('loop'), [str(n) for n in range(8)] * 2)

    def test_the_preview_reports_undecodable_records(self):
        self.fill('undecodable', 1)
        self.api.post('/topics/undecodable/records', {'value': '0000007f7f02', 'value_format': 'hex'})
        body = {'search': {'field': 'id', 'field_value': '1'}, 'destination': 'undecodable'}
        preview = self.api.post('/topics/undecodable/resend/preview', body)
        self.assertEqual((preview['destinations'], preview['undecoded_values'], preview['warnings']), ([], 1, []))
        self.assertTrue(preview['undecoded_reason'])

    def test_deleted_records_stop_the_resend_until_duplicates_are_accepted(self):
        self.fill('shrinking', 4)
        self.create('copy')
        body = {'search': {}, 'destination': 'copy', 'records_per_second': 2}
        token = self.step('shrinking', body)['next_token']
        self.api.post('/topics/shrinking/delete-records', {'partitions': [{'partition': 0, 'before': 1}]})
        self.assertIn('deleted', self.step('shrinking', body, token)['uncertain'])
        self.assertEqual(self.read('copy'), [])
        accepted = self.step('shrinking', {**body, 'accept_duplicates': True}, token)
        self.assertEqual(offsets(accepted['skipped']), [0])
        self.finish('shrinking', body, accepted['next_token'])
        self.assertEqual(self.values('copy'), ['1', '2', '3'])

    def queue(self, topic, values, configs=()):
        """Returns the body of a resend from TOPIC.dlq to TOPIC."""
        self.create(topic, configs=configs)
        self.create(f'{topic}.dlq')
        for value in values:
            self.api.post(f'/topics/{topic}.dlq/records', {'value': value, 'headers': letter(topic)})
        return {'search': {}, 'confirmed_topics': [topic]}

    def test_progress_that_erased_the_lease_is_not_repeated(self):
        body = {**self.queue('erased', 'abcdef'), 'records_per_second': 2}
        token = self.step('erased.dlq', body)['next_token']
        reset = ('group', 'reset', 'jackdaw-resend.erased.dlq', '-t', 'erased.dlq', '--execute', '--to-offset')
        self.cluster.jackdaw(*reset, 1)   # commits without metadata, as 0.5.0 does
        self.assertIn('0.5.0', self.step('erased.dlq', body, token)['uncertain'])
        self.cluster.jackdaw(*reset, 4)
        self.finish('erased.dlq', body, token)
        self.assertEqual(self.values('erased'), list('ef'))

    def test_an_unfinished_step_stops_another_resend_after_the_lease_expires(self):
        body = self.queue('stalled', ['a', 'x' * 2000, 'b'], [('max.message.bytes', '1000')])
        first, second = (self.step('stalled.dlq', body)['next_token'] for _ in range(2))
        while not self.values('stalled'):
            first = self.step('stalled.dlq', body, first)['next_token']
        while not (waited := self.step('stalled.dlq', body, second))['uncertain']:
            self.assertEqual(waited['next_token'], second)
            time.sleep(waited['wait_ms'] / 1000)
        self.assertIn('offset 2 of stalled.dlq-0', waited['uncertain'])
        for token in (first, second):
            self.finish('stalled.dlq', body, token)
        self.assertEqual(self.values('stalled'), list('ab'))

    def test_a_slow_client_writes_in_every_call(self):
        body = {**self.queue('slow', 'ab'), 'records_per_second': 1}
        step = self.step('slow.dlq', body, self.step('slow.dlq', body)['next_token'])
        time.sleep(5.5)   # the lease expires
        self.assertIsNone(self.step('slow.dlq', body, step['next_token'])['next_token'])
        self.assertEqual(self.values('slow'), list('ab'))

    def test_a_planned_resend_skips_a_record_that_is_resent_alone(self):
        body = {**self.queue('alone', 'abcd'), 'records_per_second': 2}
        token = self.step('alone.dlq', body)['next_token']
        self.api.post('/topics/alone.dlq/records/0/3/resend', {'topic': 'alone'})
        self.finish('alone.dlq', body, token)
        self.assertEqual(self.values('alone'), list('dabc'))

    def test_a_resend_without_the_lease_commits_nothing_while_another_holds_it(self):
        body = self.queue('leased', ['a', 'x' * 2000, 'b', 'c'], [('max.message.bytes', '1000')])
        token = self.step('leased.dlq', body)['next_token']
        self.assertTrue(self.step('leased.dlq', body, token)['next_token'])   # the rejected record keeps the step open
        single = self.api.post('/topics/leased.dlq/records/0/0/resend', {'topic': 'leased'})
        steps = self.finish('leased.dlq', {**body, 'search': {'offset': 3}, 'skip_resent': False})
        for notices in (single['warning'], steps[-1]['notices']):
            self.assertIn('Cannot commit the progress', str(notices))
        preview = self.api.post('/topics/leased.dlq/resend/preview', {'search': {}})
        self.assertEqual(preview['total_offsets'], 4)

    def test_resends_with_and_without_a_destination_share_their_progress(self):
        original = self.queue('both', 'abcd')
        explicit = {'search': {}, 'destination': 'both'}
        tokens = [self.step('both.dlq', body)['next_token'] for body in (original, explicit)]
        self.finish('both.dlq', {'records': [{'partition': 0, 'offset': 1}], 'destination': 'both'})
        for body, token in zip((original, explicit), tokens, strict=True):
            self.finish('both.dlq', body, token)
        self.assertEqual(self.values('both'), list('bacd'))


if __name__ == '__main__':
    unittest.main()
