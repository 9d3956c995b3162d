// SPDX-License-Identifier: Apache-2.0
/// \file The options of `setsockopt` that one socket keeps.
#pragma once

#include "sim/guest/ip/tcp_stream.hpp"

#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::guest {

class socket_options {
 public:
  socket_options(int family, int type) : family_(family), type_(type) {}

  /// Whether the option is modelled. The functions below require that.
  [[nodiscard]] static bool is_known(int level, int name);
  /// These two throw `call_error` if the option is one of another protocol.
  void set(int level, int name, std::string_view bytes);
  [[nodiscard]] std::string get(int level, int name) const;
  void set_buffers(int send_bytes, int receive_bytes);

  [[nodiscard]] int number(int level, int name) const {
    return plain_from<int>(value(level, name));
  }
  [[nodiscard]] moment time_limit(bool of_reads) const;
  [[nodiscard]] bool resets_at_close() const;
  [[nodiscard]] tcp_options of_tcp() const;

 private:
  [[nodiscard]] std::string value(int level, int name) const;
  [[nodiscard]] bool has_level(int level) const;
  void set_algorithm(std::string_view bytes);

  int family_;
  int type_;
  std::map<std::pair<int, int>, std::string> changed_;
};

}  // namespace atomix::guest
