// How bytes come and go on a connection: plain or by TLS. One read and one write at a time; what is under way when the
// socket closes ends with an error.
#pragma once

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "asio_types.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/http/server.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::http {

using io_done = unique_function<void(boost::system::error_code, std::size_t)>;

class transport {
 public:
  virtual ~transport() = default;

  virtual void greet(io_done done) = 0;                                                  // the TLS handshake
  virtual void read(boost::asio::mutable_buffer into, io_done done) = 0;                 // what there is
  virtual void write(std::array<boost::asio::const_buffer, 2> bytes, io_done done) = 0;  // all of it
  virtual void say_goodbye(io_done done) = 0;                                            // nothing was cut off
  // By the client's certificate; empty: it showed none.
  virtual std::string peer_subject() = 0;
  // The subject of the certificate that failed the handshake, if any.
  virtual std::optional<std::string> untrusted_subject() const { return std::nullopt; }
  // The listeners that trust the client's certificate now; empty without one. Nothing: no truststore admits it.
  virtual std::optional<std::vector<std::string>> verify_peer() = 0;
  virtual asio_socket& socket() noexcept = 0;
};

// `tls`: null for plain text. Null: there is no memory for TLS. `truststores` outlive the transport.
std::unique_ptr<transport> make_transport(asio_socket socket, const net::tls_context* tls,
                                          std::span<const truststore> truststores);

}  // namespace jackdaw::http
