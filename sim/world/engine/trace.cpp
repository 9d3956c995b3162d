// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/trace.hpp"

#include <absl/strings/str_format.h>

namespace atomix::sim {

std::string_view to_string(trace_kind kind) {
  switch (kind) {
    case trace_kind::actor:
      return "actor";
    case trace_kind::timer:
      return "timer";
    case trace_kind::frames:
      return "frames";
    case trace_kind::connection:
      return "conn";
    case trace_kind::disk:
      return "disk";
    case trace_kind::fault:
      return "FAULT";
    case trace_kind::workload:
      return "client";
    case trace_kind::raft:
      return "raft";
    case trace_kind::log:
      return "log";
  }
  return "?";
}

void trace::add(const trace_stamp& stamp, std::uint64_t fingerprint) {
  std::uint64_t z = hash_ ^ (stamp.at * 0x9e3779b97f4a7c15ULL);
  z ^= (static_cast<std::uint64_t>(stamp.kind) << 56U) ^ (stamp.who.value() << 40U);
  z = (z ^ (z >> 29U)) * 0xbf58476d1ce4e5b9ULL;
  z = (z ^ fingerprint ^ (z >> 32U)) * 0x94d049bb133111ebULL;
  hash_ = z ^ (z >> 31U);
  ++count_;
  if (keeps_checkpoints_ && count_ % checkpoint_every == 0) checkpoints_.push_back(hash_);
  if (is_marking()) marks_.push_back({hash_, stamp.step, line(stamp, std::to_string(fingerprint))});
}

void trace::print(const trace_stamp& stamp, std::string text) const {
  if (reader_) reader_(line(stamp, text));
  if (listener_) listener_(stamp.kind, stamp.who, std::move(text));
}

std::string trace::line(const trace_stamp& stamp, const std::string& text) {
  const std::string name{stamp.who.is_none() ? "world" : stamp.name};
  const std::string kind{to_string(stamp.kind)};
  return absl::StrFormat("%s %-8s %-6s %s", show_time(stamp.at), name, kind, text);
}

}  // namespace atomix::sim
