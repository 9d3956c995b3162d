// SPDX-License-Identifier: Apache-2.0
/// \file The live cluster as tables: what the web page and `atomix top` show.
#pragma once

#include "actors/admin/member_search.hpp"
#include "command_line/output.hpp"
#include "server/admin/health_watch.hpp"

#include <chrono>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace atomix::server {

struct overview {
  struct table {
    std::string title;
    std::vector<record> rows;
  };
  std::string summary;  ///< one sentence
  bool is_healthy = false;
  std::vector<table> tables;
  /// Whether the cluster is healthy, and how many more failures it survives.
  std::string verdict = {};
  std::vector<actors::health_finding> findings = {};  ///< problems, then notes
  std::uint64_t survives = 0;
  std::string cluster_uuid = {};
  std::string server = {};  ///< the member that serves it to a page

  [[nodiscard]] std::string json() const;
};

/// Remembers earlier answers, for rates and latencies of the last ten seconds.
class overview_builder {
 public:
  /// Returns the next overview. `resources` is a status that includes holders and summaries.
  [[nodiscard]] overview next(const examination& found, const member_status& resources);

 private:
  struct sample {
    std::chrono::steady_clock::time_point when;
    std::map<std::string, member_activity> by_endpoint;
  };
  [[nodiscard]] record row_of(
      const member_status& member, const std::string& endpoint, const examination& found) const;

  std::deque<sample> samples_;
};

}  // namespace atomix::server
