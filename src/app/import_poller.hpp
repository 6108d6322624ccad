// Drives an import session: polls the controllers, and reports what the import is waiting for.
#pragma once

#include <mutex>

#include "import_health.hpp"
#include "import_transport.hpp"
#include "jackdaw/migration/import_session.hpp"

namespace jackdaw::app {

// Returns when the node must cut over, or errc::closed after a stop signal. `mutex` guards `session`, which also
// handles requests on worker threads.
result<void> poll_until_imported(migration::import_session& session, std::mutex& mutex, import_transport& transport,
                                 import_health& health);

}  // namespace jackdaw::app
