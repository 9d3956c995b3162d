// SPDX-License-Identifier: Apache-2.0
/// \file The history of the calls that programs record themselves, in the terms of a model.
#pragma once

#include "actors/history/observed.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

/// The calls of one run, in the order in which they began. Calls and returns enter its trace.
class call_book {
 public:
  /// Returns a name that is equal for objects whose calls are judged together.
  using scope_finder = std::function<std::string(const std::string& object)>;

  explicit call_book(world& w, scope_finder scope = std::identity{})
      : world_(w), scope_(std::move(scope)) {}
  call_book(const call_book&) = delete;
  call_book& operator=(const call_book&) = delete;

  /// Records the start of a call. Its outcome is unknown if the returned object is destroyed before
  /// it gets one.
  [[nodiscard]] observed begin(
      const std::string& caller, std::string_view object, std::string f, checker::value argument);
  /// Returns the calls. The book records nothing afterwards.
  [[nodiscard]] std::vector<call_bar> close();
  /// Returns the number of calls so far, which is the position of the next one.
  [[nodiscard]] std::size_t size() const { return calls_.size(); }
  [[nodiscard]] sim_time now() const { return world_.now(); }

 private:
  class pending_call;
  void end(std::size_t number, checker::certainty known, checker::value result);

  world& world_;
  scope_finder scope_;
  std::vector<call_bar> calls_;
  std::size_t position_ = 0;  // counts calls and returns together
  // The idle processes of the history, by caller and scope. A process makes one call at a time,
  // and none after an unknown outcome. It stays with one caller and one scope, because some models
  // check that the acquirer is the one who releases.
  std::map<std::pair<std::string, std::string>, std::set<std::int64_t>> idle_;
  std::int64_t processes_ = 0;
  std::shared_ptr<call_book*> while_open_ = std::make_shared<call_book*>(this);
};

}  // namespace atomix::sim
