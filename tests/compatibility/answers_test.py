#!/usr/bin/env python3
"""Jackdaw answers wrong input as Apache Kafka does: every question is put to it, and compared with what Kafka said (answers.txt)
and with what is different on purpose (differences.txt). `compare` asks Kafka, too.
"""
import os
import unittest

import asked
import page
import records
import verdict
from support.broker import Broker


class Answers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.recorded, cls.kafka, _ = records.load(verdict.ANSWERS)
        with Broker(verdict.SETTINGS) as broker:
            asked.want_client_metrics('127.0.0.1', broker.port)
            cls.answered = asked.advertised('127.0.0.1', broker.port)
            versions = asked.within(cls.recorded, cls.answered)
            interview = asked.Interview('127.0.0.1', broker.port, versions)
            cls.jackdaw = asked.summaries(interview.ask_all(asked.questions(versions)))

    def test_every_answer_is_kafkas_or_different_on_purpose(self):
        self.assertEqual(list(verdict.unexpected(self.kafka, self.jackdaw)), [])

    def test_kafka_was_asked_every_question(self):
        self.assertEqual(set(self.kafka), {(question.api, question.name) for question in asked.questions(self.recorded)},
                         'compare --record asks it')

    def test_another_answer_is_noticed(self):
        key = 'delete_groups', 'an unknown group'
        self.assertEqual(len(list(verdict.unexpected(self.kafka, self.jackdaw | {key: {0: 'NONE'}}))), 1)

    def test_every_version_of_every_api_is_asked(self):
        for api, (first, last) in self.recorded.items():
            asked_versions = set().union(*(row for (about, _), row in self.kafka.items() if about == api))
            self.assertEqual(asked_versions, set(range(first, last + 1)), api)
        self.assertEqual(self.answered.keys() - self.recorded.keys(), verdict.NEWER)

    def test_the_page_is_made_of_the_records(self):
        if 'JACKDAW_WRITE_DOCS' in os.environ:
            page.PAGE.write_text(page.page())
        self.assertEqual(page.PAGE.read_text(), page.page(), 'JACKDAW_WRITE_DOCS=1 writes it anew')


if __name__ == '__main__':
    unittest.main(warnings='ignore')   # of files that the generator of the message classes leaves open
