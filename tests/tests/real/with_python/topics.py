"""What confluent-kafka's admin client lists: BROKERS."""

import sys

from confluent_kafka.admin import AdminClient, NewTopic

# Seconds.
PATIENCE = 60

admin = AdminClient({"bootstrap.servers": sys.argv[1]})
admin.create_topics([NewTopic("listed", 2, 3)])["listed"].result(PATIENCE)
# The broker that is asked may hear of it later than the controller. This request has bytes behind its body.
while "listed" not in (topics := admin.list_topics(timeout=PATIENCE).topics):
    admin.poll(0.1)
print(len(topics["listed"].partitions))
