// SPDX-License-Identifier: Apache-2.0
/// \file The HTTP port of `atomix server --admin`. It only reads, and has threads of its own.
#pragma once

#include "actors/admin_port.hpp"
#include "actors/replica.hpp"

#include <functional>
#include <memory>
#include <string>

namespace atomix::server {

class admin_server final : public actors::admin_port {
 public:
  /// Requires: the TLS files of `options` are loaded (`net::with_files_loaded`), and it has a log.
  explicit admin_server(const replica_options& options);
  admin_server(const admin_server&) = delete;
  admin_server& operator=(const admin_server&) = delete;
  ~admin_server() override;

  [[nodiscard]] absl::StatusOr<std::string> listen() override;
  void watch(actors::status_source member, future<void> end) override;
  /// Appends the text that `source` returns to `/metrics`. Any thread may call `source`.
  void add_metrics(std::function<std::string()> source);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::server
