// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/query_turns.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {

void query_turns::add(query_order&& query) {
  auto& line = lines_[query.connection];
  line.push_back(std::move(query));
  ++size_;
}

void query_turns::forget(net::connection_id connection) {
  if (const auto line = lines_.extract(connection)) size_ -= line.mapped().size();
}

std::list<query_order> query_turns::take() {
  ATOMIX_CHECK(!empty(), "only a query that was added is taken");
  auto line = lines_.upper_bound(served_);
  if (line == lines_.end()) line = lines_.begin();
  served_ = line->first;
  std::list<query_order> next;
  next.splice(next.end(), line->second, line->second.begin());
  --size_;
  if (line->second.empty()) lines_.erase(line);
  return next;
}

}  // namespace atomix::actors
