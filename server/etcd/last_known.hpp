// SPDX-License-Identifier: Apache-2.0
/// \file The size of the store and the URLs of the members, as this member last read them. With
/// access rules, a member without a leader reads nothing, but must still report its status.
#pragma once

#include "server/etcd/leader_report.hpp"

#include <map>

namespace atomix::server::etcd {

/// The store in which members publish their URLs.
inline constexpr const char* urls_name = "etcd.members";

class last_known {
 public:
  explicit last_known(backend& cluster);

  /// Reads the usage and the URLs again every second.
  void tick(std::uint64_t now_ms);
  /// These read again, and then call `done`, also if the read has failed. They call nothing once
  /// this object is destroyed.
  void read_usage(const std::function<void()>& done);
  void read_urls(const std::function<void()>& done);

  [[nodiscard]] const kv::Usage& usage() const { return facts_->usage; }
  /// Returns the log index at which the store had `usage`.
  [[nodiscard]] index_t index() const { return facts_->index; }
  /// Whether the store or the cluster is full.
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] const leader_report& leader() const { return leader_; }
  /// Returns the client URL of each member, by its name.
  [[nodiscard]] const std::map<std::string, std::string>& urls() const { return facts_->urls; }

 private:
  struct facts {
    kv::Usage usage;
    index_t index;
    std::map<std::string, std::string> urls;
  };

  const std::shared_ptr<invoker> reads_;
  const std::shared_ptr<facts> facts_ = std::make_shared<facts>();
  leader_report leader_;
  std::uint64_t next_read_ms_ = 0;
  bool is_reading_ = false;
};

}  // namespace atomix::server::etcd
