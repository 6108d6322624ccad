#!/usr/bin/env python3
"""jackdaw record search merges several topics by timestamp."""
import json
import unittest

from support.console import Consoles

TOPICS = 'orders', 'orders-retry', 'orders-dlq'
COUNT = 3600   # several pages of each topic


class SearchTopics(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(nodes=1))
        cls.cluster.jackdaw('topic', 'create', *TOPICS, 'old-orders', '-p', 2, '--config', 'retention.ms=-1')
        for index, topic in enumerate(TOPICS):
            path = cls.cluster.brokers[1].folder / 'records.jsonl'
            path.write_text(''.join(json.dumps({'key': f'k{n // 3}', 'value': f'v{n}', 'timestamp': 1_700_000_000_000 + n}) + '\n'
                                    for n in range(index, COUNT, 3)))
            cls.cluster.jackdaw('record', 'import', topic, path, '--keep-timestamps')

    def search(self, *arguments):
        rows = map(json.loads, self.cluster.jackdaw('-o', 'json', 'record', 'search', *arguments).splitlines())
        return [(row['topic'], row['value']) for row in rows]

    def test_merges_every_record_once(self):
        expected = [(TOPICS[n % 3], f'v{n}') for n in range(COUNT)]
        self.assertEqual(self.search(*TOPICS, 'orders'), expected)
        self.assertEqual(self.search(*TOPICS, '--newest', '--count', 1500), expected[:-1501:-1])

    def test_follows_a_key_through_a_pattern(self):
        self.assertEqual(self.search('--pattern', 'orders.*', '--where', 'key = k7'), list(zip(TOPICS, ('v21', 'v22', 'v23'))))

    def test_a_topic_can_follow_a_condition(self):
        self.assertEqual(self.search('--where', 'key = k7', 'orders'), [('orders', 'v21')])

    def test_the_table_names_the_topic_only_among_several(self):
        self.assertEqual([self.cluster.jackdaw('record', 'search', *topics, '-c', 1).split()[0] for topics in (TOPICS, TOPICS[:1])],
                         ['TOPIC', 'PARTITION'])

    def test_rejects_invalid_topics_before_any_output(self):
        for arguments, status in (('--pattern', 'order'), 4), (('--pattern', '('), 2), (('orders', 'missing'), 4):
            self.assertEqual(self.cluster.jackdaw('record', 'search', *arguments, status=status), '')


if __name__ == '__main__':
    unittest.main(warnings='ignore')
