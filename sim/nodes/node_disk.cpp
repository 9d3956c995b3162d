// SPDX-License-Identifier: Apache-2.0
#include "sim/nodes/node_disk.hpp"

#include "sim/engine/random_delay.hpp"
#include "sim/nodes/watched_files.hpp"
#include "sim/recording/recorder.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

node_disk::node_disk(world& w, std::string lane, const std::string& name)
    : world_(w), lane_(std::move(lane)), chance_(w.chance_for("media of " + name)) {
  replace();
  manner_.on_job = [this] {
    on_call(false);
  };
}

void node_disk::replace() {
  disks_.push_back(std::make_unique<disk>(chance_.fork()));
}

std::unique_ptr<raft::file_system> node_disk::blocking_files() {
  return watch_files(
      media(),
      {[this, life = life_] { return life == life_; },
       [this](bool is_sync) { on_blocking_call(is_sync); }});
}

void node_disk::at_call(std::uint64_t skip, std::function<void(bool)> then) {
  calls_to_skip_ = skip;
  at_call_ = std::move(then);
}

void node_disk::on_call(bool is_blocking) {
  if (at_call_ && calls_to_skip_-- == 0) std::exchange(at_call_, nullptr)(is_blocking);
}

// The call is still in flight during `on_call`, so a power cut there may lose or tear it.
void node_disk::on_blocking_call(bool is_sync) {
  constexpr sim_duration longest_call = 5 * second;
  on_call(true);
  if (after_cut_ != nullptr) return;
  const sim_duration usual =
      is_sync ? 50 * microsecond + draw_exponential(chance_, 100 * microsecond) : 2 * microsecond;
  const sim_time began = world_.now_for_actor();
  world_.block_for(std::min(usual * manner_.slower, longest_call));
  if (faults_end_ != 0 && world_.now_for_actor() >= faults_end_) {
    faults_end_ = 0;
    media().forget_faults();
    manner_.slower = 1;
  }
  if (!is_sync) return;
  media().complete_syncs();
  if (recorder* const record = world_.recording())
    record->disk_worked(lane_, {0, began, world_.now_for_actor(), "sync", "a blocking sync"});
}

void node_disk::cut_power_in_step() {
  if (after_cut_ == nullptr) after_cut_ = media().copy_after_crash(chance_.fork());
}

void node_disk::end_life(bool has_power) {
  ++life_;
  const disk_counts before = media().counts();
  has_power ? media().kill() : media().crash();
  const bool was_cut = after_cut_ != nullptr;
  if (was_cut) disks_.push_back(std::move(after_cut_));
  const disk_counts& now = media().counts();
  const std::uint64_t lost = now.pages_lost - (was_cut ? 0 : before.pages_lost);
  const std::uint64_t torn = now.pages_torn - (was_cut ? 0 : before.pages_torn);
  recorder* const record = world_.recording();
  if (record == nullptr || lost + torn == 0) return;
  const std::string what = absl::StrCat(lost, " unsynced pages are lost, ", torn, " are torn");
  record->disk_worked(lane_, {0, world_.now(), world_.now(), torn > 0 ? "torn" : "lost", what});
}

std::vector<std::pair<std::string, std::uint64_t>> node_disk::sizes_of_files() {
  std::vector<std::pair<std::string, std::uint64_t>> sizes;
  std::vector<std::string> paths{node_directory};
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
  const auto& [path, size] = files[chance_.below(files.size())];
  const std::uint64_t offset = chance_.below(size);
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
    const std::uint64_t flipped = is_one_bit ? 1U << chance_.below(8) : chance_.between(1, 255);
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
