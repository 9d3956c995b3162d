// SPDX-License-Identifier: Apache-2.0
/// \file The live cluster as tables: what the web page and `atomix top` show.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "tools/members.hpp"
#include "tools/output.hpp"

namespace atomix::tools {

struct overview {
  struct table {
    std::string title;
    std::vector<record> rows;
  };
  std::string summary;  ///< one sentence
  bool is_healthy = false;
  std::vector<table> tables;

  [[nodiscard]] std::string json() const;
};

/// Remembers earlier answers, for rates and latencies of the last ten seconds.
class overview_builder {
 public:
  [[nodiscard]] overview next(
      const member_answers& members, const std::vector<resource_holder>& holders);

 private:
  struct sample {
    std::chrono::steady_clock::time_point when;
    std::map<std::string, member_activity> by_name;
  };
  [[nodiscard]] record row_of(
      const member_status& member, const std::string& endpoint, const member_status* leader) const;

  std::deque<sample> samples_;
};

}  // namespace atomix::tools
