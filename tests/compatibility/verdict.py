"""What Jackdaw should answer: what Apache Kafka does (answers.txt), but for what is different on purpose (differences.txt)."""
import pathlib

import records

HERE = pathlib.Path(__file__).resolve().parent
ANSWERS, DIFFERENCES = HERE / 'answers.txt', HERE / 'differences.txt'
HEAD = '# What Apache Kafka 4.3.1 answers to the questions of this folder, with the versions that were asked. Written by compare --record.'
NOTES_HEAD = '# Intentional differences from the responses of Apache Kafka, with reasons.'
NEWER = {'streams_group_topology_description_update', 'unregister_controller'}   # Kafka has them since 4.4
UNKNOWN = 'not yet as Kafka'
SETTINGS = ('group.initial.rebalance.delay.ms=0',)   # of a broker that is asked


def unexpected(kafka, jackdaw):
    """A line for each answer of Jackdaw's that is neither Kafka's nor noted, and for each note that isn't true (any more)."""
    _, noted, _ = records.load(DIFFERENCES)
    for key, answers in jackdaw.items():
        theirs, notes = kafka[key], noted.get(key, {})
        wrong = {version: f'{notes.get(version, theirs[version])} -> {answer}' for version, answer in answers.items()
                 if answer != notes.get(version, theirs[version])}
        for span, answer in records.grouped(wrong):
            yield f'{" | ".join(key)} | {span} {answer}'
        if stale := [version for version, answer in notes.items() if theirs.get(version) == answer]:
            yield f'{" | ".join(key)} | {stale}: noted as different, but Kafka says the same'


def note(kafka, jackdaw):
    """Writes down all that differs in `jackdaw`, with the reasons that are known already."""
    _, noted, reasons = records.load(DIFFERENCES)
    for key, answers in jackdaw.items():
        noted.pop(key, None)
        if different := {version: answer for version, answer in answers.items() if answer != kafka[key][version]}:
            noted[key] = different
    order = [key for key in kafka if key in noted]
    records.save(DIFFERENCES, NOTES_HEAD, {}, {key: noted[key] for key in order}, {key: reasons.get(key, UNKNOWN) for key in order})
