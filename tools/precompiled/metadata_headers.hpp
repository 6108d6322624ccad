// Precompiled for the libraries that read the metadata image.
#pragma once

#include "jackdaw/base/config.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "standard_headers.hpp"
