// SPDX-License-Identifier: Apache-2.0
/// \file The trace of a run: a hash over all its events and, on request, their text.
#pragma once

#include "sim/world/engine/time.hpp"

#include "raft/base/strong.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

/// One life of a node or client: a restart is another process. None is the world itself.
using process_id = strong<struct process_tag>;

enum class trace_kind : std::uint8_t {
  actor,
  timer,
  frames,
  connection,
  disk,
  fault,
  workload,
  log,
  raft
};
[[nodiscard]] std::string_view to_string(trace_kind kind);

/// When and where an event happens.
struct trace_stamp {
  sim_time at = 0;
  std::uint64_t step = 0;  ///< events and actor steps so far, this one included
  trace_kind kind = trace_kind::actor;
  process_id who;
  std::string_view name;  ///< of `who`
};

/// An event, and the hash after it.
struct trace_mark {
  std::uint64_t hash = 0;
  std::uint64_t event = 0;  ///< see `trace_stamp::step`
  std::string what;
};

/// Text never enters the hash, so reading a trace does not change it.
class trace {
 public:
  static constexpr std::uint64_t checkpoint_every = 1'024;

  /// Adds an event to the hash only.
  void add(const trace_stamp& stamp, std::uint64_t fingerprint);
  /// Adds to the hash and to the text. `text` is only called if the text is needed.
  template <class Text>
  void add(const trace_stamp& stamp, std::uint64_t fingerprint, const Text& text) {
    add(stamp, fingerprint);
    if (is_marking()) marks_.back().what = line(stamp, text());
    if (is_read()) print(stamp, text());
  }
  /// Adds a line to the text only.
  void print(const trace_stamp& stamp, std::string text) const;
  [[nodiscard]] std::uint64_t hash() const { return hash_; }

  /// `reader` gets each line from now on.
  void read(std::function<void(const std::string&)> reader) { reader_ = std::move(reader); }
  /// Like `read`, but without formatting, for the recorder.
  void listen(std::function<void(trace_kind, process_id, std::string)> listener) {
    listener_ = std::move(listener);
  }
  [[nodiscard]] bool is_read() const { return reader_ || listener_; }

  /// From now on keeps the hash after every `checkpoint_every` events.
  void keep_checkpoints() { keeps_checkpoints_ = true; }
  [[nodiscard]] const std::vector<std::uint64_t>& checkpoints() const { return checkpoints_; }
  /// Keeps a mark of each event between this checkpoint and the next one.
  void mark_after(std::uint64_t checkpoint) { marked_ = checkpoint; }
  [[nodiscard]] const std::vector<trace_mark>& marks() const { return marks_; }

 private:
  [[nodiscard]] static std::string line(const trace_stamp& stamp, const std::string& text);
  /// Whether the last event gets a mark.
  [[nodiscard]] bool is_marking() const {
    return marked_ && (count_ - 1) / checkpoint_every == *marked_;
  }

  std::uint64_t hash_ = 0;
  std::uint64_t count_ = 0;
  bool keeps_checkpoints_ = false;
  std::vector<std::uint64_t> checkpoints_;
  std::optional<std::uint64_t> marked_;
  std::vector<trace_mark> marks_;
  std::function<void(const std::string&)> reader_;
  std::function<void(trace_kind, process_id, std::string)> listener_;
};

}  // namespace atomix::sim
