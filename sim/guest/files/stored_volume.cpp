// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/stored_volume.hpp"

#include "sim/guest/files/disk_trees.hpp"

#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

class open_stored_file final : public regular_file {
 public:
  open_stored_file(std::shared_ptr<stored_file> file, const std::string& path, int flags)
      : regular_file(flags, path), file_(std::move(file)) {}

  [[nodiscard]] file_status status() const override { return file_->status(); }
  std::string read_at(word offset, word size) override { return file_->read(offset, size); }
  word write_at(word offset, std::string_view bytes) override {
    if ((flags() & O_APPEND) != 0) offset = status().size;
    const word count = file_->write(offset, bytes);
    pages_of_last_write_ = {offset / page_bytes * page_bytes, whole_pages(offset + count)};
    if ((flags() & O_DSYNC) != 0) sync_last_write();
    return count;
  }
  void truncate(word size) override { file_->truncate(size); }
  void sync() override { file_->sync_for(told_failures_, 0, never); }
  void sync_last_write() override {
    const auto [begin, end] = pages_of_last_write_;
    file_->sync_for(told_failures_, begin, end);
  }
  void change(const status_change& what) override { file_->change(what); }
  std::shared_ptr<memory_object> memory() override { return file_; }
  std::shared_ptr<open_file> reopen(int flags) override {
    return std::make_shared<open_stored_file>(file_, path(), flags);
  }

 private:
  std::shared_ptr<stored_file> file_;
  std::shared_ptr<std::uint64_t> told_failures_ =
      std::make_shared<std::uint64_t>(file_->failed_syncs());
  std::pair<word, word> pages_of_last_write_;
};

}  // namespace

stored_volume::stored_volume(std::shared_ptr<stored_disk> disk, volume_place place)
    : files_(std::move(disk)), place_(std::move(place)) {
  std::erase_if(files_->followers, [](const auto& each) { return each.expired(); });
  if (place_.follower != nullptr) files_->followers.push_back(place_.follower);
}

sim::file_facts stored_volume::facts_of(const std::string& path) {
  std::optional<sim::file_facts> found = disk_.look_up(on_disk(path));
  require(found.has_value(), ENOENT);
  return *std::move(found);
}

std::optional<file_status> stored_volume::status(const std::string& path) {
  const std::optional<sim::file_facts> found = disk_.look_up(on_disk(path));
  return found ? std::optional{status_of(*found, disk_.device)} : std::nullopt;
}

std::string stored_volume::link_target(const std::string& path) {
  std::string target = facts_of(path).attributes->target;
  require(!target.empty(), EINVAL);
  return target;
}

std::vector<std::string> stored_volume::list(const std::string& directory) {
  auto names = disk_.calls.list(on_disk(directory));
  disk_.check(names.status());
  return *std::move(names);
}

std::shared_ptr<open_file> stored_volume::open(const std::string& path, int flags) {
  const sim::file_facts facts = facts_of(path);
  std::shared_ptr<stored_file> file = files_->in_use[facts.attributes->number].lock();
  if (file == nullptr) {
    file = std::make_shared<stored_file>(disk_, on_disk(path), facts);
    std::erase_if(files_->in_use, [](const auto& each) { return each.second.expired(); });
    files_->in_use[facts.attributes->number] = file;
  }
  return std::make_shared<open_stored_file>(std::move(file), path, flags);
}

void stored_volume::before_change(const std::string& path, int more_links) {
  change(parent_of(path), {.modified = disk_.clock.time_of_day()});
  const std::optional<sim::file_facts> facts = disk_.look_up(on_disk(path));
  const auto used = facts ? files_->in_use.find(facts->attributes->number) : files_->in_use.end();
  if (const auto file = used == files_->in_use.end() ? nullptr : used->second.lock())
    file->set_links(to_size(static_cast<word>(facts->links) + more_links));
}

void stored_volume::create(const std::string& path, const new_file& made) {
  const mode_t mode = made.mode;
  before_change(path, 0);
  disk_.direct.set_next_attributes(
      {0,
       S_ISSOCK(mode) || S_ISFIFO(mode) ? mode : mode & ALLPERMS,
       disk_.clock.time_of_day(),
       made.target,
       made.owner.user,
       made.owner.group});
  disk_.check(
      S_ISDIR(mode) ? disk_.calls.make_directory(on_disk(path))
                    : disk_.calls.open(on_disk(path), raft::open_mode::create).status());
}

void stored_volume::remove(const std::string& path) {
  before_change(path, -1);
  disk_.check(
      facts_of(path).is_directory ? disk_.calls.remove_directory(on_disk(path))
                                  : disk_.calls.remove(on_disk(path)));
}

void stored_volume::rename(const std::string& from, const std::string& to) {
  before_change(from, 0);
  before_change(to, -1);
  disk_.check(disk_.calls.rename(on_disk(from), on_disk(to)));
  for (const auto& each : files_->followers) {
    const std::shared_ptr<const rename_follower> other = each.lock();
    // A node that has followed has seen the rename, so no crash may undo it.
    if (other != nullptr && other != place_.follower && (*other)(on_disk(from), on_disk(to)))
      sync_disk(disk_.direct);
  }
}

void stored_volume::link(const std::string& existing, const std::string& added) {
  before_change(existing, 1);
  before_change(added, 0);
  disk_.check(disk_.calls.link(on_disk(existing), on_disk(added)));
}

void stored_volume::change(const std::string& path, const status_change& what) {
  require(place_.is_writable, EROFS);
  change_attributes(*facts_of(path).attributes, what);
}

void stored_volume::sync_directory(const std::shared_ptr<const std::string>& directory) {
  disk_.begin_sync(0, never, [this, directory] {
    const std::string path = on_disk(*directory);
    const std::optional<sim::file_facts> found = disk_.look_up(path);
    return found && found->is_directory ? disk_.calls.sync_directory(path) : absl::OkStatus();
  });
}

std::shared_ptr<sim::file_attributes> stored_volume::attributes_of(const std::string& path) {
  const std::optional<sim::file_facts> found = disk_.look_up(on_disk(path));
  return found ? found->attributes : nullptr;
}

void stored_volume::install(
    const std::string& path,
    sim::file_attributes attributes,
    const std::optional<std::string>& content) {
  disk_.check(store_file(disk_.direct, on_disk(path), std::move(attributes), content));
  disk_.check(disk_.direct.sync_directory(parent_of(on_disk(path))));
  disk_.direct.complete_syncs();
}

void stored_volume::save_dirty_pages() {
  for (const auto& [number, used] : files_->in_use)
    if (const auto file = used.lock()) file->save_dirty_pages();
}

}  // namespace atomix::guest
