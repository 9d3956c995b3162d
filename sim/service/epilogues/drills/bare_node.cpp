// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/drills/bare_node.hpp"

#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

namespace atomix::sim {

bare_node::bare_node(
    raft::options options, std::vector<raft::entry> log, raft_properties& checks, sender send)
    : options_(std::move(options)), checks_(checks), send_(std::move(send)), log_(std::move(log)) {
  if (!log_.empty()) state_.term = log_.back().id.term;
}

void bare_node::crash() {
  core_.reset();
  saves_.clear();
  loads_.clear();
  snapshot_from_ = {};
  fetched_.reset();
}

// As in the recovery of a directory, a log that lacks the snapshot's last entry is outdated.
void bare_node::start() {
  const raft::entry_id last = snapshot_.id;
  const std::vector<raft::entry> rest = read_from(last.index);
  if (last.index != log_behind_ && (rest.empty() || rest.front().id != last)) {
    log_.clear();
    log_behind_ = last.index;
  }
  ++options_.seed;
  applied_ = snapshot_;
  core_.emplace(options_, raft::recovered_state{state_, read_from(last.index.next()), snapshot_});
  checks_.restarted(options_.self);
  checks_.started(core_->view());
  tick();
}

bool bare_node::leads() const {
  return core_ && core_->view().role == raft::role_name::leader;
}

void bare_node::step(const raft::input& in) {
  if (!core_) return;
  raft::effects out = core_->step(in);
  checks_.stepped(*core_, in, out);
  for (raft::outbound& m : out.urgent)
    send_(std::move(m));
  if (!out.save.begins_behind.is_none()) applied_ = snapshot_;
  if (!out.save.empty() || !out.after_save.empty())
    saves_.push_back({std::move(out.save), std::move(out.after_save)});
  for (const raft::entry& e : out.committed)
    apply(e);
  loads_.insert(loads_.end(), out.loads.begin(), out.loads.end());
  if (!out.snapshot_from.is_none()) snapshot_from_ = out.snapshot_from;
}

void bare_node::tick() {
  now_ms_ += options_.tick_ms;
  step(raft::tick{now_ms_});
}

void bare_node::apply(const raft::entry& e) {
  applied_.id = e.id;
  applied_.time = e.time;
  if (e.kind != raft::entry_kind::configuration) return;
  auto members = raft::decode_configuration(e.data.view());
  ATOMIX_CHECK(members.ok(), "a committed configuration can be read");
  applied_.configured = e.id.index;
  applied_.members = *std::move(members);
}

void bare_node::finish_save() {
  if (saves_.empty()) return;
  open_save done = std::move(saves_.front());
  saves_.pop_front();
  const auto& entries = done.batch.entries;
  const raft::entry_id last = entries.empty() ? raft::entry_id{} : entries.back().id;
  write(std::move(done.batch));
  for (raft::outbound& m : done.promises) {
    if (m.to == options_.self) {
      step(raft::received{m.to, std::move(m.body)});
    } else {
      send_(std::move(m));
    }
  }
  step(raft::saved{last});
}

void bare_node::write(raft::save_batch batch) {
  if (batch.state_changed) state_ = batch.state;
  if (!batch.begins_behind.is_none()) {
    log_.clear();
    log_behind_ = batch.begins_behind;
  }
  if (batch.entries.empty()) return;
  const std::uint64_t kept = batch.entries.front().id.index.value() - 1 - log_behind_.value();
  ATOMIX_CHECK(kept <= log_.size(), "saved entries follow those on the disk");
  log_.resize(static_cast<std::size_t>(kept));
  std::ranges::move(batch.entries, std::back_inserter(log_));
}

std::vector<raft::entry> bare_node::read_from(index_t first) const {
  if (first <= log_behind_) return {};
  const auto skipped =
      std::min<std::uint64_t>(first.value() - log_behind_.value() - 1, log_.size());
  return {log_.begin() + static_cast<std::ptrdiff_t>(skipped), log_.end()};
}

void bare_node::finish_loads() {
  constexpr std::size_t entries_max = 8;
  for (const raft::load_request& load : std::exchange(loads_, {})) {
    std::vector<raft::entry> entries = read_from(load.from);
    entries.resize(std::min({entries.size(), load.bytes_max, entries_max}));
    step(raft::loaded{load.peer, std::move(entries)});
  }
}

void bare_node::report_applied() {
  step(raft::applied{applied_.id.index, {}});
}

void bare_node::take_snapshot() {
  if (!core_ || applied_.id.index <= snapshot_.id.index) return;
  report_applied();
  const raft::entry_id older = std::exchange(snapshot_, applied_).id;
  if (!older.index.is_none()) step(raft::snapshot_kept{{older, {}, {}, {}}});
}

// The log may have caught up during the fetch, and the snapshot is then dropped.
void bare_node::finish_fetch() {
  const auto fetched = std::exchange(fetched_, std::nullopt);
  if (!fetched) return;
  snapshot_from_ = {};
  if (fetched->id.index.is_none()) return;
  if (fetched->id.index > snapshot_.id.index) snapshot_ = *fetched;
  step(raft::snapshot_kept{snapshot_});
}

}  // namespace atomix::sim
