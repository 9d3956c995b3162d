// SPDX-License-Identifier: Apache-2.0
/// \file Records a run for its report. It only listens: it draws no random numbers and schedules no
/// events, so a run is the same with or without it. Without a recorder, each place that would
/// report costs one comparison.
#pragma once

#include "sim/world/engine/local_clock.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/record/record.hpp"
#include "sim/world/recording/user_messages.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

/// Keeps only the newest items. Their numbers count from 0, and never change.
template <class T>
class newest {
 public:
  explicit newest(std::size_t most) : most_(most) {}

  std::uint64_t add(T item) {
    if (items_.size() == most_) {
      items_.pop_front();
      ++dropped_;
    }
    items_.push_back(std::move(item));
    return dropped_ + items_.size() - 1;
  }
  /// Returns the item, or null if it was dropped.
  [[nodiscard]] T* find(std::uint64_t number) {
    const bool known = number >= dropped_ && number - dropped_ < items_.size();
    return known ? &items_[static_cast<std::size_t>(number - dropped_)] : nullptr;
  }
  [[nodiscard]] std::uint64_t end() const { return dropped_ + items_.size(); }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }
  [[nodiscard]] std::deque<T>& items() { return items_; }

 private:
  std::size_t most_;
  std::uint64_t dropped_ = 0;
  std::deque<T> items_;
};

/// How many of the most frequent items are kept. The newest are kept, because a run ends soon after
/// a violation.
struct recorder_limits {
  std::size_t messages = 60'000;
  std::size_t disk = 40'000;
  std::size_t lines = 60'000;
  std::size_t roles = 20'000;
  /// Later messages, lines and disk operations are not kept.
  sim_time until = ~sim_time{0};
};

/// Lanes are hosts, in the order in which they were added: replicas, clients, users' nodes.
class recorder {
 public:
  recorder(const world& w, const recorder_limits& limits);

  void add_lane(const std::string& name, bool replica);
  /// Adds the lane of a user's node, which is down until it has `started`.
  void add_node(const std::string& name);

  /// Records the core's role from now on. A process that is down or paused keeps it for later.
  void role(std::size_t lane, std::string_view role, std::uint64_t term);
  /// The node has these tags from now on, separated by commas. They end with it.
  void tagged(std::size_t lane, const std::string& tags);
  void ended(std::size_t lane);
  void started(std::size_t lane);
  void paused(std::size_t lane, bool is_paused);

  /// Records that `bytes` were sent, and returns the message's number. `met` records its fate;
  /// without that it counts as unread.
  [[nodiscard]] std::uint64_t sent(
      std::size_t from, std::size_t to, sim_time arrives, std::string_view bytes);
  /// Records a datagram, as `sent` records frames.
  [[nodiscard]] std::uint64_t sent_datagram(
      std::size_t from, std::size_t to, sim_time arrives, std::string_view bytes);
  /// Records a packet of a guest: `head` says what it is, and `bytes` may be empty.
  [[nodiscard]] std::uint64_t sent_packet(
      std::size_t from, std::size_t to, sim_time arrives, std::string head, std::string_view bytes);
  void met(std::uint64_t message, message_fate fate);

  /// Records disk work of the host called `name`, and sets the mark's lane.
  void disk_worked(const std::string& name, disk_mark mark);
  /// Records a fault that begins now.
  void fault(fault_band band);
  /// Ends now all recorded faults that were to last longer.
  void healed();
  /// Records the lane's clock from now on. `fresh` says that the host was switched on.
  void clock(std::size_t lane, const local_clock& now, bool fresh);

  void line(trace_kind kind, process_id who, std::string text);

  /// Sets how the bytes of one write to a connection are described. By default they are counted.
  void describe_writes(message_describer words) { write_words_ = std::move(words); }
  /// Sets how messages of users' programs are described.
  void describe_messages(message_describer words) { user_words_ = std::move(words); }

  /// Writes everything into `record`, with a note of what was left out. May be called once.
  void fill(run_record& record);

 private:
  struct lane_state {
    std::string role = "down";
    std::uint64_t term = 0;
    std::string tags;
    bool is_down = true;
    bool is_paused = false;
    role_span shown;  // its end is not known yet
    local_clock clock;
    std::int64_t clock_at_start = 0;
    bool has_clock = false;
  };
  void show_role(std::size_t lane);
  [[nodiscard]] bool is_over() const { return world_.now() > until_; }
  void clock_point_of(std::size_t lane);
  [[nodiscard]] static std::int64_t distance(const local_clock& c, sim_time at);

  const world& world_;
  sim_time until_;
  std::vector<lane> lanes_;
  std::vector<lane_state> states_;
  std::map<std::string, std::size_t> by_name_;
  newest<role_span> roles_;
  newest<message_arrow> messages_;
  newest<disk_mark> disk_;
  newest<log_line> lines_;
  std::vector<fault_band> faults_;
  std::optional<sim_time> healed_at_;
  std::vector<clock_point> clocks_;
  message_describer write_words_;
  message_describer user_words_;
};

/// Calls `recorder::met`, if the run is recorded.
inline void record_fate(const world& w, std::uint64_t message, message_fate fate) {
  if (recorder* const record = w.recording()) record->met(message, fate);
}

}  // namespace atomix::sim
