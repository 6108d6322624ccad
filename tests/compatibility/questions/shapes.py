"""What every api can be asked, whatever it is for: requests that say nothing, and some that can't be read."""
import codec
from question import Question

EMPTY = 'all fields zero or empty'
EARLY = 'a request that ends too early'
LATE = 'trailing bytes after the request'
TAGGED = 'an unknown tagged field'
ONES = 'a body of 0xff bytes'
NAMES = EMPTY, EARLY, LATE, TAGGED, ONES
ALL_TOPICS = {'metadata', 'describe_topic_partitions'}   # what no topics can mean there: that depends on who asked before


def of(api):
    """The questions about one api: an empty request, and what `damage` makes of its body."""
    values = {'topics': [{'name': '$there'}]} if api in ALL_TOPICS else {}
    answered = api != 'produce'   # there a zero among the fields asks for no answer
    if not values:
        yield Question(api, EMPTY, (), values, answered=answered)
    yield Question(api, EARLY, (), values, answered=answered, damage=lambda body: body[:-1])
    yield Question(api, LATE, (), values, answered=answered, damage=lambda body: body + b'late')
    yield Question(api, TAGGED, (), values, codec.apis()[api].flexible, answered=answered,
                   damage=lambda body: body[:-1] + b'\x01\xce\x0f\x02hi')
    if not values:
        yield Question(api, ONES, (), values, answered=answered, damage=lambda body: b'\xff' * 40)
