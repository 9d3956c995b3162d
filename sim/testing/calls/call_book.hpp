// SPDX-License-Identifier: Apache-2.0
/// \file The history of the calls that users' nodes, processes and client programs record.
#pragma once

#include "actors/history/observed.hpp"
#include "sim/engine/world.hpp"
#include "sim/report/record.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {

/// The calls of one run, in the order in which they began. Calls and returns enter its trace.
class call_book {
 public:
  explicit call_book(sim::world& w) : world_(w) {}
  call_book(const call_book&) = delete;
  call_book& operator=(const call_book&) = delete;

  /// Records the start of a call. Its outcome is unknown if the returned object is destroyed before
  /// it gets one.
  [[nodiscard]] observed begin(
      const std::string& caller, std::string_view object, std::string f, checker::value argument);
  /// Returns the calls. The book records nothing afterwards.
  [[nodiscard]] std::vector<sim::call_bar> close();
  /// Returns the number of calls so far, which is the position of the next one.
  [[nodiscard]] std::size_t size() const { return calls_.size(); }
  [[nodiscard]] sim::sim_time now() const { return world_.now(); }

 private:
  class pending_call;
  void end(std::size_t number, checker::certainty known, checker::value result);

  sim::world& world_;
  std::vector<sim::call_bar> calls_;
  std::size_t position_ = 0;  // counts calls and returns together
  // The idle processes of the history, by caller and object. A process makes one call at a time,
  // and none after an unknown outcome. It stays with one caller and one object, because some models
  // check that the acquirer is the one who releases.
  std::map<std::pair<std::string, std::string>, std::set<std::int64_t>> idle_;
  std::int64_t processes_ = 0;
  std::shared_ptr<call_book*> while_open_ = std::make_shared<call_book*>(this);
};

}  // namespace atomix::testing
