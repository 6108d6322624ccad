"""Loops over the rows of messages that list partitions by topic (docs/development/formats/messages.md, "Rows")."""
from dataclasses import dataclass

from .code import Code
from .descriptions import Description, Field, Message

PREAMBLE = """\
// Made by generate.py from all descriptions. docs/development/formats/messages.md ("Rows") describes the functions.
#pragma once

#include <concepts>
#include <cstddef>
#include <string_view>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::protocol {

struct named_partition {
  std::string_view topic;  // empty where only the id is given
  jackdaw::uuid topic_id;  // zero where only the name is given
  jackdaw::partition_id partition;
  bool is_first_of_topic;
};
"""


@dataclass
class TopicList:
    topics: Field
    name: Field | None
    topic_id: Field | None
    partitions: Field
    number: Field | None  # None: an element of `partitions` is the number itself

    def number_of(self, element: str) -> str:
        return f"{element}.{self.number.name}" if self.number else element

    def topics_of(self, message: str) -> str:
        return f"(*{message}.{self.topics.name})" if self.topics.nullable else f"{message}.{self.topics.name}"


def fields_of(field: Field) -> list[Field]:
    return field.struct.fields if field.struct else []


def is_partition(field: Field) -> bool:
    return field.strong == "jackdaw::partition_id"


def as_topic_list(topics: Field) -> TopicList | None:
    plain = [f for f in fields_of(topics) if not f.is_array and not f.nullable]
    name = next((f for f in plain if f.type == "string"), None)
    topic_id = next((f for f in plain if f.type == "uuid"), None)
    if not topics.is_array or not (name or topic_id):
        return None
    for partitions in (f for f in fields_of(topics) if f.is_array and not f.nullable):
        number = next((f for f in fields_of(partitions) if is_partition(f) and not f.is_array), None)
        if number or is_partition(partitions):
            return TopicList(topics, name, topic_id, partitions, number)
    return None


def topic_list_of(message: Message, api: Description) -> TopicList | None:
    """None unless the message has one such list, in all versions: a loop would miss the partitions of another one."""
    lists = [found for found in map(as_topic_list, message.fields) if found]
    return lists[0] if len(lists) == 1 and not lists[0].topics.versions.condition(api.versions) else None


def for_each_partition(c: Code, request: Message, rows: TopicList) -> None:
    name = f"topic.{rows.name.name}" if rows.name else "{}"
    topic_id = f"topic.{rows.topic_id.name}" if rows.topic_id else "{}"
    partitions = f"topic.{rows.partitions.name}"
    c.add(f"template <std::same_as<{request.name}> Request, class Visit>")
    c.open("void for_each_partition(const Request& request, Visit visit)")
    if rows.topics.nullable:
        c.add(f"if (!request.{rows.topics.name}) return;")
    c.open(f"for (const auto& topic : {rows.topics_of('request')})")
    c.open(f"for (const auto& entry : {partitions})")
    c.add(f"visit(named_partition{{{name}, {topic_id}, {rows.number_of('entry')}, &entry == {partitions}.data()}}, entry);")
    c.close()
    c.close()
    c.close()


def answer_partitions(c: Code, request: Message, asked: TopicList, rows: TopicList) -> None:
    c.add(f"template <std::same_as<{request.name}> Request, class Fill>")
    c.open("void answer_partitions(const Request& request, typename Request::response& response, Fill fill)")
    if asked.topics.nullable:
        c.add(f"if (!request.{asked.topics.name}) return;")
    c.add("std::size_t index = 0;")
    c.open(f"for (const auto& topic : {asked.topics_of('request')})")
    c.add(f"auto& topic_row = response.{rows.topics.name}.emplace_back();")
    for to, source in ((rows.name, asked.name), (rows.topic_id, asked.topic_id)):
        if to and source:
            c.add(f"topic_row.{to.name} = topic.{source.name};")
    c.add(f"topic_row.{rows.partitions.name}.reserve(topic.{asked.partitions.name}.size());")
    c.open(f"for (const auto& entry : topic.{asked.partitions.name})")
    c.add(f"auto& row = topic_row.{rows.partitions.name}.emplace_back();")
    c.add(f"{rows.number_of('row')} = {asked.number_of('entry')};")
    c.add("fill(row, index++);")
    c.close()
    c.close()
    c.close()


def add_partition(c: Code, message: Message, rows: TopicList, key: Field) -> None:
    c.add(f"template <std::same_as<{message.name}> Message>")
    c.open(f"auto& add_partition(Message& message, const {key.cpp()}& topic, jackdaw::partition_id partition)")
    if rows.topics.nullable:
        c.add(f"if (!message.{rows.topics.name}) message.{rows.topics.name}.emplace();")
    c.add(f"auto& topics = {rows.topics_of('message')};")
    c.add(f"if (topics.empty() || topics.back().{key.name} != topic) topics.emplace_back().{key.name} = topic;")
    c.add(f"auto& row = topics.back().{rows.partitions.name}.emplace_back();")
    c.add(f"{rows.number_of('row')} = partition;")
    c.add("return row;")
    c.close()


def partition_rows(apis: list[Description]) -> str:
    """Templates, so that the header needs no message's header."""
    c = Code()
    c.add(PREAMBLE)
    for api in apis:
        request, response = api.messages
        asked, answered = topic_list_of(request, api), topic_list_of(response, api)
        for message, rows in ((request, asked), (response, answered)):
            if rows is None:
                continue
            c.add(f"struct {message.name};")
            keys = [key for key in (rows.name, rows.topic_id) if key]
            if len(keys) == 1:
                add_partition(c, message, rows, keys[0])
        if asked:
            for_each_partition(c, request, asked)
        if asked and answered and answered.topics.answers == [asked.topics.name]:
            answer_partitions(c, request, asked, answered)
    c.add("\n}  // namespace jackdaw::protocol")
    return c.text()
