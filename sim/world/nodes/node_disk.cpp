// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/node_disk.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/plans/fault_details.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/check.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

namespace {

constexpr sim_duration longest_call = 5 * second;

}  // namespace

node_disk::node_disk(
    world& w, std::string lane, const std::string& name, const hardware_options& options)
    : world_(w), lane_(std::move(lane)), options_(options), rng_(w.rng_for("media of " + name)) {
  manner_.lies = options.disks_lie;
  manner_.on_job = [this] {
    if (!counts_weights_) count_down(1, false);
  };
  manner_.take_calls = [this] {
    return std::exchange(job_calls_, {});
  };
}

std::unique_ptr<disk> node_disk::new_disk() {
  auto made = std::make_unique<disk>(options_.disk_rng(rng_.fork()), options_.disks);
  ATOMIX_CHECK(
      made->make_directory(node_directory).ok() && made->sync_directory("/").ok(),
      "a new disk can be written to");
  made->complete_syncs();
  made->use_lock_files();
  return made;
}

const std::shared_ptr<disk>& node_disk::scratch() {
  if (scratch_ == nullptr) scratch_ = std::make_shared<disk>(prng{0});
  return scratch_;
}

void node_disk::replace() {
  media().take_files_of(*new_disk());
  media().forget_faults();
  media().find_sectors();
}

std::unique_ptr<raft::file_system> node_disk::files(
    thread of, std::function<void(std::string)> show) {
  const auto begin_call = [this, life = life_] {
    commit_if_due();
    return life == life_;
  };
  return watch_files(
      media(), {begin_call, [this, of, show = std::move(show)](const file_call& call) {
                  on_call(call, of, show);
                }});
}

void node_disk::at_call(const fault& f, std::function<void(bool)> then) {
  waits_since_ = f.start;
  counts_weights_ = f.file_work != 0;
  work_left_ = counts_weights_ ? f.file_work : calls_before_crash(f) + 1;
  at_call_ = std::move(then);
}

void node_disk::count_down(std::uint64_t work, bool is_in_call) {
  work_left_ -= std::min(work_left_, work);
  if (at_call_ && work_left_ == 0) std::exchange(at_call_, nullptr)(is_in_call);
}

sim_duration node_disk::draw_sync_time() {
  const sim_duration usual = 50 * microsecond + draw_exponential(rng_, 100 * microsecond);
  return std::min(usual * manner_.slower, longest_call);
}

// The call is still in flight, so a power cut now may lose or tear it.
void node_disk::on_call(
    const file_call& call, thread of, const std::function<void(std::string)>& show) {
  const std::optional<sim_duration> waited = std::exchange(waited_for_sync_, std::nullopt);
  if (at_crash_ != nullptr) return;
  is_used_ = true;
  if (world_.trace().is_read()) show(call.words());
  if (watcher_) watcher_(call);
  const std::uint64_t weight = call.weight(std::exchange(last_call_, call.does));
  if (counts_weights_ || of == thread::own) count_down(counts_weights_ ? weight : 1, true);
  if (of == thread::helper) {  // the disk worker times and records its job
    constexpr std::size_t shown_bytes = 1'000;
    if (!world_.trace().is_read() || call.does == file_call::effect::none) return;
    if (job_calls_.size() > shown_bytes) return;
    absl::StrAppend(&job_calls_, job_calls_.empty() ? "" : "; ", call.words());
    if (job_calls_.size() > shown_bytes) job_calls_ += "; and more";
    return;
  }
  const bool is_sync = call.does == file_call::effect::sync;
  const sim_time now = world_.now_for_actor();
  const sim_time began = now - std::min(now, waited.value_or(0));
  if (at_crash_ == nullptr && !waited) {
    world_.block_for(
        is_sync ? draw_sync_time() : std::min(2 * microsecond * manner_.slower, longest_call));
  }
  if (faults_end_ != 0 && world_.now_for_actor() >= faults_end_) {
    faults_end_ = 0;
    media().forget_faults();
    manner_.slower = 1;
  }
  if (is_sync && !manner_.lies) media().complete_syncs();
  recorder* const record = world_.recording();
  if (record == nullptr || call.does == file_call::effect::none) return;
  const bool is_fault = absl::IsInternal(call.result) || absl::IsResourceExhausted(call.result);
  const char* const what = is_fault ? "failed" : is_sync ? "sync" : "write";
  record->disk_worked(lane_, {0, began, world_.now_for_actor(), what, call.words()});
}

void node_disk::crash_in_step(bool has_power) {
  if (at_crash_ != nullptr) return;
  ++crashes_.in_calls;
  if (before_end_) std::exchange(before_end_, nullptr)(has_power);
  at_crash_ = media().clone(options_.disk_rng(rng_.fork()));
  had_power_at_crash_ = has_power;
}

void node_disk::end_life(bool has_power) {
  if (before_end_) std::exchange(before_end_, nullptr)(has_power);
  ++life_;
  if (at_crash_ == nullptr) {
    commit_if_due();
  } else {
    media().take_files_of(*std::exchange(at_crash_, nullptr));
    has_power = has_power && had_power_at_crash_;
  }
  if (has_power) return media().kill();
  scratch_.reset();
  media().crash();
  has_counted_loss_ = false;
  note_loss(media());
}

void node_disk::note_loss(const disk& hit) {
  if (!hit.last_loss().empty() && !std::exchange(has_counted_loss_, true)) ++crashes_.lossy;
  if (on_loss_) on_loss_(hit.last_loss());
  report_power_cut(world_, lane_, hit);
}

std::vector<std::pair<std::string, std::uint64_t>> node_disk::sizes_of_files() {
  std::vector<std::pair<std::string, std::uint64_t>> sizes;
  std::vector<std::string> paths;
  for (const std::string& name : media().list("/").value_or(std::vector<std::string>{}))
    paths.push_back("/" + name);
  while (!paths.empty()) {
    const std::string path = std::move(paths.back());
    paths.pop_back();
    if (const auto file = media().open(path, raft::open_mode::existing); file.ok()) {
      const std::uint64_t size = (*file)->size().value_or(0);
      if (size != 0) sizes.emplace_back(path, size);
    }
    for (const std::string& name : media().list(path).value_or(std::vector<std::string>{}))
      paths.push_back(absl::StrCat(path, "/", name));
  }
  return sizes;
}

std::string node_disk::damage(fault_kind kind) {
  constexpr std::uint64_t sector_bytes = 512;
  const auto files = sizes_of_files();
  if (files.empty()) return {};
  const auto& [path, size] = files[rng_.below(files.size())];
  const std::uint64_t offset = rng_.below(size);
  const std::uint64_t sector = offset / sector_bytes * sector_bytes;
  const std::string place = absl::StrCat(" at byte ", offset, " of ", visible(path));
  if (kind == fault_kind::bad_sector) {
    media().lose_sector(path, sector);
    return "has an unreadable sector" + place;
  }
  const bool is_one_bit = kind == fault_kind::bit_rot;
  const std::uint64_t first = is_one_bit ? offset : sector;
  std::string bytes =
      media().media_of(path, first, is_one_bit ? 1 : std::min(sector_bytes, size - sector));
  for (char& each : bytes) {
    const std::uint64_t flipped = is_one_bit ? 1U << rng_.below(8) : rng_.between(1, 255);
    each = static_cast<char>(static_cast<unsigned char>(each) ^ flipped);
  }
  media().overwrite(path, first, bytes);
  return (is_one_bit ? "has a flipped bit" : "has an overwritten sector") + place;
}

void node_disk::heal() {
  media().forget_faults();
  media().find_sectors();
  manner_.slower = 1;
  at_call_ = nullptr;
}

}  // namespace atomix::sim
