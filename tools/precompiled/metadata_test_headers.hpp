// Precompiled for the tests of libraries that read the metadata image.
#pragma once

#include "jackdaw/metadata/image_builder.hpp"
#include "metadata_headers.hpp"
#include "standard_test_headers.hpp"
