// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/drills/storage_drill.hpp"

#include "sim/service/damage/damage_trials.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/snapshot_trials.hpp"
#include "sim/service/damage/storage_model.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/probe.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/log.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

class storage_drill {
 public:
  storage_drill(prng rng, const storage_drill_options& how)
      : rng_(rng), media_(rng_.fork(), how.model), cuts_at_any_time_(how.cuts_at_any_time) {
    options_.directory = data_directory;
    options_.cluster = "drill";
    options_.node = "n1";
    options_.members = {"n1", "n2", "n3"};
    options_.fresh_uuid = "00000000-0000-4000-b000-000000000001";
    options_.fresh_format = rng_.chance(1, 3) ? 1 : 2;
    // A recovery reads a MiB at a time.
    options_.segment_bytes = is_large_ ? 2U << 20U : 4U << 10U;
  }

  std::string run(std::uint64_t steps) {
    open();
    const std::uint64_t last = is_large_ ? steps / 6 : steps;
    while (step_ < last && violation_.empty()) {
      ++step_;
      step();
    }
    doing_ = "snapshot files";
    note(try_snapshot_file(rng_.fork(), is_large_));
    doing_ = "a restore";
    note(try_restore(rng_.fork(), options_));
    return violation_;
  }

 private:
  void note(const std::string& problem) {
    if (violation_.empty() && !problem.empty())
      violation_ = absl::StrCat("step ", step_, " (", doing_, "): ", problem);
  }

  /// Until the step has completed, a recovery may find `before_` or `model_`.
  void step() {
    const absl::Status result = with_faults([this] { return operate(); });
    lose_power_on_copies();
    if (!result.ok() && (!survives_errors_ || rng_.chance(1, 2))) return restart();
    if (rng_.chance(1, 10)) return restart();
    complete();
    if (rng_.chance(1, 12)) return restart();
    if (!is_restart_due_) check_read();
    if (!rng_.chance(1, 3)) return;
    doing_ = "a copy of the disk";
    note(try_damage({media_, *earlier_image_, options_, model_}, rng_.fork()));
    if (rng_.chance(1, 4)) earlier_image_ = media_.copy_of_media();
  }

  void complete() {
    media_.complete_syncs();
    before_ = model_;
  }

  template <class Work>
  absl::Status with_faults(Work work) {
    const absl::Status error = absl::InternalError("The device reports an error.");
    const disk_counts before = media_.counts();
    const std::uint64_t kind = rng_.below(16);
    if (kind < 3) media_.fail_next_sync(error, rng_.below(2 + 2 * kind));
    if (kind == 3) media_.fail_next_write(error, rng_.below(3));
    if (kind == 4) media_.space_bytes(media_.used_bytes() + rng_.below(200));
    absl::Status result = work();
    media_.forget_faults();
    const disk_counts& now = media_.counts();
    has_many_calls_ = now.syncs + now.failed_syncs > before.syncs + before.failed_syncs + 1;
    has_disk_failed_ = has_disk_failed_ || now.failed_syncs != before.failed_syncs
                       || now.failed_writes != before.failed_writes;
    if (!result.ok() && (!has_disk_failed_ || absl::IsDataLoss(result)))
      note("it fails: " + result.ToString());
    return result;
  }

  absl::Status operate() {
    survives_errors_ = false;
    // The log's other jobs may come between a snapshot and its cut, and a cut may be repeated.
    const bool has_snapshot = !model_.newest_snapshot().id.index.is_none();
    if (cuts_at_any_time_ ? has_snapshot && rng_.chance(1, is_cut_due_ ? 4 : 16)
                          : is_cut_due_ && rng_.chance(2, 3))
      return cut();
    const std::uint64_t kind = is_restart_due_ ? 0 : rng_.below(20);
    if (kind < 12) return append();
    if (kind < 16) return kind == 12 ? install_snapshot() : take_snapshot();
    doing_ = "prepare";
    survives_errors_ = true;
    return log_->prepare();
  }

  raft::save_batch draw_batch() {
    raft::save_batch batch;
    const raft::entry_id last = model_.last();
    const std::uint64_t open = last.index.value() - model_.newest_snapshot().id.index.value();
    const std::uint64_t replaced = rng_.chance(1, 5) ? rng_.below(open + 1) : 0;
    batch.state = model_.state();
    batch.state_changed = replaced > 0 || batch.state.term < last.term || batch.state.term.is_none()
                          || rng_.chance(1, 4);
    if (batch.state_changed) {
      batch.state.term = std::max(batch.state.term, last.term).next();
      batch.state.vote = node_id{rng_.below(4)};
    }
    index_t index{last.index.value() - replaced};
    for (std::uint64_t count = rng_.below(4); count > 0; --count) {
      index = index.next();
      const bool configures = rng_.chance(1, 16);
      const std::uint64_t most = options_.segment_bytes / (rng_.chance(1, 24) ? 1 : 8);
      batch.entries.push_back(
          {{batch.state.term, index},
           configures ? raft::entry_kind::configuration : raft::entry_kind::command,
           log_time{step_},
           shared_bytes{random_bytes(rng_, rng_.below(most))}});
    }
    return batch;
  }

  absl::Status append() {
    doing_ = is_restart_due_ ? "append after an installed snapshot" : "append";
    std::vector<raft::save_batch> batches;
    const std::uint64_t count = rng_.between(1, 3);
    const std::uint64_t restart_at =
        std::exchange(is_restart_due_, false) ? rng_.below(count) : count;
    while (batches.size() < count) {
      raft::save_batch batch = draw_batch();
      if (batches.size() == restart_at) batch.begins_behind = model_.newest_snapshot().id.index;
      // Of the batches before the log's restart, only the term and the vote survive.
      const bool is_dropped = restart_at < count && batches.size() < restart_at;
      model_.append(is_dropped ? raft::save_batch{batch.state_changed, batch.state, {}} : batch);
      batches.push_back(std::move(batch));
    }
    absl::Status result = log_->append(batches);
    if (!result.ok() && log_->append({}).ok()) note("the log can be used after a failed append");
    return result;
  }

  absl::Status take_snapshot() {
    const std::uint64_t first = model_.newest_snapshot().id.index.value() + 1;
    // Clusters of format 1 take no snapshots.
    const auto owner = raft::read_identity(media_, data_directory);
    const bool is_format_1 = owner.ok() && owner->value_or(raft::identity{}).format == 1;
    if (first > model_.last().index.value() || is_format_1) return append();
    doing_ = "snapshot";
    return place_snapshot(
        model_.find(index_t{rng_.between(first, model_.last().index.value())})->id);
  }

  /// Installs a snapshot whose last entry is not in the log. Its index is before, at or after the
  /// log's end.
  absl::Status install_snapshot() {
    doing_ = "install a snapshot";
    const std::uint64_t first = model_.newest_snapshot().id.index.value() + 1;
    const std::uint64_t near_end = model_.last().index.value() + rng_.below(4);
    const term_t term = std::max(model_.state().term, model_.last().term).next();
    is_restart_due_ = true;
    kept_behind_ = index_t{std::max(first + 1, near_end) - 1};
    return place_snapshot({term, kept_behind_});
  }

  absl::Status place_snapshot(raft::entry_id last) {
    const raft::log_start start = snapshot_start(last);
    model_.add_snapshot(start);
    is_cut_due_ = true;
    return write_snapshot(media_, start, {random_bytes(rng_, rng_.below(1'200))});
  }

  absl::Status cut() {
    doing_ = "cut";
    is_cut_due_ = false;
    survives_errors_ = true;
    const raft::entry_id older = model_.older_snapshot().id;
    for (const index_t index : raft::snapshots_among(data_files(media_)))
      if (index < older.index) media_.remove(data_path(raft::snapshot_name(index))).IgnoreError();
    const std::vector<std::string> names = data_files(media_);
    kept_behind_ = std::max(kept_behind_, older.index);
    absl::Status result = log_->cut(older, model_.newest_snapshot().id);
    if (is_restart_due_ && data_files(media_) != names)
      note("the log is cut, although it does not hold the newest snapshot's entry");
    return result;
  }

  void check_read() {
    const index_t from{rng_.between(1, model_.last().index.value() + 1)};
    const std::size_t bytes_max = rng_.below(2 * options_.segment_bytes);
    const auto read = log_->read(from, bytes_max);
    const std::string what = absl::StrCat("a read from index ", from.value());
    if (!read.ok())
      return note(has_disk_failed_ ? "" : what + " fails: " + read.status().ToString());
    if (!model_.holds(*read, from)) return note(what + " returns other entries than were written");
    if (read->empty() && from > kept_behind_ && from <= model_.last().index)
      note(what + " returns nothing");
    std::size_t bytes = 0;
    for (std::size_t i = 1; i < read->size(); ++i)
      bytes += (*read)[i - 1].data.size();
    if (bytes > bytes_max) note(what + " returns more than was asked for");
  }

  /// Returns the model that equals the recovered state, `model_` or `before_`. If neither does,
  /// reports a violation and returns null.
  const storage_model* match(const raft::recovered_state& found, const char* when) {
    const std::string difference = model_.difference(found, model_.newest_snapshot());
    if (difference.empty()) return &model_;
    if (before_.difference(found, before_.newest_snapshot()).empty()) return &before_;
    note(absl::StrCat(when, " ", difference));
    return nullptr;
  }

  void lose_power_on_copies() {
    for (int copies = has_many_calls_ ? 3 : 1; copies > 0; --copies) {
      const auto copy = media_.copy_after_crash(rng_.fork());
      raft::opened_log found;
      const absl::Status opened = raft::log::open(*copy, options_, found).status();
      if (!opened.ok()) return note("after a power loss it does not start: " + opened.ToString());
      match(found.recovered, "after a power loss");
    }
  }

  void restart() {
    log_.reset();
    rng_.chance(1, 3) ? media_.crash() : media_.kill();
    open();
  }

  /// What a start recovers counts as acknowledged from then on.
  void open() {
    doing_ = "start";
    raft::opened_log found;
    const auto open_log = [&] {
      found = {};
      auto opened = raft::log::open(media_, options_, found);
      if (!opened.ok()) return absl::Status{opened.status()};
      log_ = *std::move(opened);
      return absl::OkStatus();
    };
    while (log_ == nullptr && violation_.empty()) {
      has_disk_failed_ = false;
      const bool has_failed = !with_faults(open_log).ok();
      lose_power_on_copies();
      if (has_failed) media_.crash();
    }
    const storage_model* const recovered = match(found.recovered, "after a restart");
    if (recovered == nullptr || !violation_.empty()) return;
    model_ = storage_model{*recovered};
    complete();
    is_restart_due_ = false;
    const auto& earlier = found.recovered.earlier;
    kept_behind_ = (earlier.empty() ? found.recovered.start.id : earlier.front()).index;
    if (const auto intact = raft::verify_log(*media_.copy_of_media(), data_directory); !intact.ok())
      note("it leaves a log that is not intact: " + intact.status().ToString());
    if (!absl::IsFailedPrecondition(raft::log::open(media_, options_, found).status()))
      note("a second process can use the directory");
  }

  prng rng_;
  const bool is_large_ = rng_.chance(1, 32);
  disk media_;
  const bool cuts_at_any_time_;
  std::unique_ptr<disk> earlier_image_ = media_.copy_of_media();
  raft::log_options options_;
  storage_model model_;
  storage_model before_;
  std::unique_ptr<raft::log> log_;
  index_t kept_behind_;          // the entries after this index can be read
  bool is_restart_due_ = false;  // the log has not been told of an installed snapshot
  bool is_cut_due_ = false;
  bool has_disk_failed_ = false;  // since the log was last opened
  bool survives_errors_ = false;  // the log stays usable if the last operation failed
  bool has_many_calls_ = false;   // the last operation makes many file calls
  std::uint64_t step_ = 0;
  const char* doing_ = "";
  std::string violation_;
};

}  // namespace

std::string run_storage_drill(prng rng, std::uint64_t steps, const storage_drill_options& how) {
  const uncounted no_probes;
  const absl::Cleanup restore = [listener = listen_to_fault_points(nullptr)] {
    listen_to_fault_points(listener);
  };
  return storage_drill{rng, how}.run(steps);
}

}  // namespace atomix::sim
