"""A tiered cluster with an S3 store."""
from support.tiered import TieredCluster

PREFIX = 'jackdaw.remote.storage.'


def s3_cluster(environment, settings=()):
    cluster = TieredCluster([PREFIX + 'url=s3://tiered/test', *settings])
    for process in cluster.each_process():
        process.environment = environment
    return cluster
