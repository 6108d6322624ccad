// Precompiled for the broker's libraries that use partitions.
#pragma once

#include "metadata_headers.hpp"
#include "partitions/partition_store.hpp"
