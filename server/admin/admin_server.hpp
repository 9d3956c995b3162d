// SPDX-License-Identifier: Apache-2.0
/// \file The HTTP port of `atomix server --admin`. It only reads, and has threads of its own.
#pragma once

#include "actors/replica.hpp"

#include <functional>
#include <memory>
#include <string>

namespace atomix::server {

class admin_server {
 public:
  /// Requires: the TLS files of `options` are loaded (`net::with_files_loaded`), and it has a log.
  explicit admin_server(const replica_options& options);
  admin_server(const admin_server&) = delete;
  admin_server& operator=(const admin_server&) = delete;
  ~admin_server();

  /// `where` is "[https://][HOST:]PORT". Returns the URL. With `has_local_page`, clients on
  /// loopback get the page without TLS wherever the port listens.
  [[nodiscard]] absl::StatusOr<std::string> listen(
      const std::string& where, bool has_local_page = false);
  /// Reports on `member` from now on; before, the member counts as starting.
  /// Requires: it outlives this object.
  void watch(const replica& member);
  /// Appends the text that `source` returns to `/metrics`. Any thread may call `source`.
  void add_metrics(std::function<std::string()> source);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::server
