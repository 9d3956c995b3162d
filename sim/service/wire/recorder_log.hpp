// SPDX-License-Identifier: Apache-2.0
/// \file The replicated log as all replicas together had it: every entry that any of them ever
/// saved, which replica holds which, and when each learned that it was committed. For reports.
#pragma once

#include "sim/service/resources/operation_words.hpp"
#include "sim/world/record/record.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/entry.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class recorder_log {
 public:
  /// Records that the log has no entry up to `index`. Ignored once it has an entry.
  void begin_behind(index_t index) {
    if (slots_.end() == 0) skipped_ = index.value();
  }
  /// Records that the replica saved these contiguous entries, which replace all that it held from
  /// there on.
  void saved(std::size_t lane, const std::vector<raft::entry>& entries, sim_time at);
  void committed(std::size_t lane, const raft::entry& e, sim_time at);
  /// Sets how operations of users' types are described.
  void speak_also(more_words more) { more_ = std::move(more); }
  /// Writes the entries into `record`, with a note of those left out. May be called once.
  void fill(run_record& record);

 private:
  static constexpr std::size_t indices_max = 20'000;
  static constexpr std::size_t nothing = ~std::size_t{0};
  struct version {
    term_t term;
    std::uint32_t check = 0;  // a checksum of its content
    std::string text;
    // By lane.
    std::vector<std::optional<sim_time>> saved;
    std::vector<std::optional<sim_time>> replaced;
    std::vector<std::optional<sim_time>> committed;
  };
  struct slot {
    std::vector<version> versions;
    std::vector<std::size_t> held;  // by lane: position in `versions`
  };
  static void hold(slot& s, std::size_t lane, std::size_t version, sim_time at);
  [[nodiscard]] slot* at(index_t index);
  [[nodiscard]] std::size_t number_of(slot& s, const raft::entry& e) const;

  std::uint64_t skipped_ = 0;
  newest<slot> slots_{indices_max};  // by index - skipped_ - 1
  more_words more_;
};

}  // namespace atomix::sim
