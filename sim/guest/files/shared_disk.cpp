// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/shared_disk.hpp"

#include "sim/guest/files/disk_trees.hpp"

#include <absl/strings/str_replace.h>

#include <utility>

namespace atomix::guest {

namespace {

std::map<std::uint64_t, std::string> paths_by_inode(sim::disk& media) {
  std::map<std::uint64_t, std::string> all;
  for (std::string& path : paths_on(media))
    all.try_emplace(media.facts_of(path).value().attributes->number, std::move(path));
  return all;
}

}  // namespace

shared_disk::shared_disk(
    const std::string& name, prng rng, sim::disk_model model, std::uint64_t device)
    : directory_("/(" + absl::StrReplaceAll(name, {{"/", "_"}}) + ")"), media_(rng, model) {
  const auto begin_call = [this] {
    journal_.commit_if_due(media_, user_->time_of_run());
    files_->access.was_used = true;
    return true;
  };
  const auto end_call = [this](const sim::file_call& call) {
    media_.complete_syncs();
    user_->on_call(call);
  };
  calls_ = sim::watch_files(media_, {begin_call, end_call});
  files_ = std::make_shared<stored_disk>(disk_access{media_, *calls_, clock_, rules_, device});
}

void shared_disk::note_last_user() {
  const std::uint64_t before = std::exchange(noted_change_, media_.last_change());
  const bool was_used = std::exchange(files_->access.was_used, false) || before != noted_change_;
  if (was_used && std::exchange(last_user_, running_node_) != running_node_)
    last_change_of_others_ = before;
}

void shared_disk::use_by(const disk_user& user, moment time_of_day) {
  note_last_user();
  nameless_.complete_syncs();
  user_ = &user;
  running_node_ = user.node;
  clock_.set_day_ahead(time_of_day);
}

void shared_disk::sync() {
  stored_volume{files_, {}}.save_dirty_pages();
  sync_disk(media_);
}

bool shared_disk::cut_power_of(const disk_user& user) {
  note_last_user();
  if (last_user_ != user.node) return false;
  std::erase_if(files_->in_use, [](const auto& each) { return each.second.expired(); });
  const std::map<std::uint64_t, std::string> before = paths_by_inode(media_);
  for (const auto& [inode, file] : files_->in_use) {
    if (!before.contains(inode)) file.lock()->move_to(nameless_);
    file.lock()->sync_if_mapped();
  }
  media_.complete_syncs();
  user_ = &user;
  journal_.commit_if_due(media_, user.time_of_run());
  sync_disk(media_, last_change_of_others_);
  media_.crash();
  for (const auto& [inode, path] : paths_by_inode(media_)) {
    if (const auto used = files_->in_use.find(inode); used != files_->in_use.end())
      used->second.lock()->reopen(path);
  }
  return true;
}

}  // namespace atomix::guest
