"""Puts a sequence to a broker, and says what came in words that two brokers can be compared by."""
import select
import struct
import time

import codec
from support import kafka
from asking import Server
from sequence_requests import Member, Requests
from sequences import CLASSIC, NEWER, Step

# How long requests that may wait for other members are listened for. Jackdaw lets an assignment be handed out before it lets others
# join, but for a second at most.
PATIENCE_S = {'join_group': 1.3, 'sync_group': 0.1}
ANSWER_S = 30   # any other answer comes, however busy the machine is


def named(code):
    return codec.errors().get(code, str(code))


def partitions_in(assignment):
    """[(topic, its partitions)] by the classic protocol."""
    if not assignment:
        return []
    reader, found = kafka.Reader(assignment[2:]), []
    for _ in range(*struct.unpack('>i', reader.take(4))):
        topic = reader.take(*struct.unpack('>h', reader.take(2))).decode()
        count, = struct.unpack('>i', reader.take(4))
        found.append((topic, list(struct.unpack(f'>{count}i', reader.take(4 * count)))))
    return found


class Answers:
    """What the members learn of them, and what is compared."""

    def __init__(self):
        self.epochs = {}   # names by number, in the order in which the broker used them: the numbers themselves mean nothing

    def epoch(self, number):
        return self.epochs.setdefault(number, f'epoch {len(self.epochs) + 1}')

    def say(self, me, api, answer):
        """One without an error is told by the method that has the api's name."""
        rows = answer.get('groups') or answer.get('results') or ()
        codes = [answer.get('error_code', 0), *(row['error_code'] for row in rows)]
        if any(codes) and api != 'join_group':
            return ' '.join(named(code) for code in codes if code)
        return getattr(self, api, lambda *_: 'NONE')(me, answer)

    def join_group(self, me, answer):
        member_id, code = answer['member_id'], named(answer['error_code'])
        whose = 'own' if member_id == me.id else member_id if member_id in ('', 'unknown') else 'new'
        if code == 'MEMBER_ID_REQUIRED':
            me.id = member_id
        if answer['error_code']:
            return f'{code} id={whose}'
        me.id, me.protocol, me.others = member_id, answer['protocol_name'], [row['member_id'] for row in answer['members']]
        me.learn(answer['generation_id'])
        leads = f'leads {len(me.others)}' if answer['leader'] == me.id else 'follows'
        skips = ' skips' if answer.get('skip_assignment') else ''
        return f'{self.epoch(answer["generation_id"])} {me.protocol} {leads} id={whose}{skips}'

    def sync_group(self, me, answer):
        me.owned = partitions_in(answer['assignment'])
        return f'{answer["protocol_name"]} {sum(len(partitions) for _, partitions in me.owned)} partitions'

    def leave_group(self, me, answer):
        return named(answer['members'][0]['error_code'])

    def consumer_group_heartbeat(self, me, answer):
        if answer['member_epoch'] < 0:
            return 'is gone'
        me.learn(answer['member_epoch'])
        if not answer['assignment']:
            return self.epoch(answer['member_epoch'])
        me.has = answer['assignment']['topic_partitions']
        return f'{self.epoch(answer["member_epoch"])} {sum(len(row["partitions"]) for row in me.has)} partitions'

    def offset_commit(self, me, answer):
        return ' '.join(sorted({named(row['error_code']) for topic in answer['topics'] for row in topic['partitions']}))

    def offset_fetch(self, me, answer):
        return f'{sum(len(topic["partitions"]) for topic in answer["groups"][0]["topics"])} offsets'

    def describe_groups(self, me, answer):
        group = answer['groups'][0]
        return f'{group["group_state"]} {group["protocol_type"]} {len(group["members"])}'

    def offset_delete(self, me, answer):
        return named(answer['topics'][0]['partitions'][0]['error_code'])


class Asked:
    """A request whose answer is to come."""

    def __init__(self, who, api, version):
        self.who, self.api, self.version = who, api, version


class Run:
    def __init__(self, address, topics, patience):
        """`patience` is how many times as long as usual it listens."""
        self.address, self.patience = address, patience
        self.members = {who: Member(who) for who in (*CLASSIC, *NEWER, 'x')}
        self.requests, self.answers = Requests(f'group-{time.time_ns()}', topics), Answers()
        self.idle, self.waiting = [], {}   # connections; those that wait for the answer to a request

    def await_coordinator(self):
        """Kafka's loads the partition that the group's state is in."""
        while 'COORDINATOR' in (said := self.step(Step('x', 'describe'))) or said == 'waits':
            time.sleep(0.05)

    def step(self, step):
        """What came at once, and the answers to earlier requests that this one caused."""
        me = self.members[step.who]
        if me.asked.get('join_group') in self.waiting.values() and step.does != 'join':
            return 'is joining'   # no client asks anything else meanwhile
        api, version, fields = getattr(self.requests, step.does)(me, dict(step.how))
        server = self.idle.pop() if self.idle else Server(*self.address)
        server.send(api, version, codec.request_body(api, version, fields))
        me.asked[api] = self.waiting[server] = Asked(step.who, api, version)
        heard = self.listen(server, PATIENCE_S[api] * self.patience if api in PATIENCE_S else ANSWER_S)
        first = heard.pop(server, 'waits')
        return '; '.join([first, *sorted(heard.values())])

    def listen(self, awaited, patience_s):
        """{server: what it said}, until `awaited` has answered and nothing else comes, or patience ends."""
        heard = {}
        while self.waiting:
            by_socket = {server.socket: server for server in self.waiting}
            ready, _, _ = select.select(list(by_socket), [], [], patience_s if awaited not in heard else 0.02 * self.patience)
            if not ready:
                break
            for each in ready:
                server = by_socket[each]
                asked = self.waiting.pop(server)
                me, answer = self.members[asked.who], codec.answer(asked.api, asked.version, server.receive()[1])
                self.idle.append(server)
                if me.asked[asked.api] is asked:   # Kafka doesn't answer what the member has repeated
                    said = self.answers.say(me, asked.api, answer)
                    heard[server] = said if server is awaited else f'{asked.who} {asked.api}: {said}'
        return heard

    def close(self):
        for server in (*self.idle, *self.waiting):
            server.close()


def answers(address, topics, sequence, patience=1):
    run = Run(address, topics, patience)
    try:
        run.await_coordinator()
        return [run.step(step) for step in sequence]
    finally:
        run.close()
