// SPDX-License-Identifier: Apache-2.0
/// \file The channels of one program, on the transport of its world.
#pragma once

#include "actors/program/channel.hpp"
#include "actors/program/scheduled_calls.hpp"

#include "net/transport.hpp"

#include <deque>
#include <map>
#include <memory>
#include <vector>

namespace atomix::actors {

/// Requires: owned by a shared pointer; it lives for as long as the transport calls handlers.
/// Channels and listeners may outlive it.
class channel_table : public std::enable_shared_from_this<channel_table> {
 public:
  channel_table(net::transport& network, scheduled_calls& calls);
  channel_table(const channel_table&) = delete;
  channel_table& operator=(const channel_table&) = delete;
  ~channel_table();

  [[nodiscard]] absl::StatusOr<std::shared_ptr<channel_listener>> listen(std::string_view address);
  [[nodiscard]] future<std::shared_ptr<channel>> connect(std::string_view address);
  /// Whether any messages are still unsent, including those of closed channels.
  [[nodiscard]] bool is_sending() const;
  /// Stops using the transport.
  void detach() { network_ = nullptr; }

 private:
  class handler;
  class open_channel;
  class open_listener;

  void on_opened(net::connection_id id, const std::shared_ptr<open_listener>& accepted_by);
  void on_frames(net::connection_id id);
  void on_closed(net::connection_id id, const absl::Status& why);
  [[nodiscard]] std::shared_ptr<open_channel> find(net::connection_id id) const;
  [[nodiscard]] bool is_sending(net::connection_id id) const;
  void close(net::connection_id id);

  net::transport* network_;
  scheduled_calls& calls_;
  std::vector<std::unique_ptr<handler>> handlers_;  // the first one dials; then one per listener
  std::map<net::connection_id, std::weak_ptr<open_channel>> open_;
  std::deque<std::vector<net::frame>> arrived_;  // one element for each due `on_frames`
  std::vector<net::connection_id> closing_;
  std::map<net::connection_id, promise<std::shared_ptr<channel>>> dialling_;
};

}  // namespace atomix::actors
