// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/disk.hpp"

#include "sim/world/disk/parts/cache_record.hpp"
#include "sim/world/disk/parts/inode_tree.hpp"
#include "sim/world/disk/parts/mappings.hpp"
#include "sim/world/disk/parts/write_back.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {

using disk_parts::operation_kind;

namespace {

absl::Status check_end_of_file(std::uint64_t offset, std::size_t size) {
  constexpr std::uint64_t file_bytes_max = std::uint64_t{16} << 30U;
  if (offset <= file_bytes_max && size <= file_bytes_max - offset) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("Cannot reach the offset ", offset, ": a simulated file has at most 16 GiB."));
}

}  // namespace

class disk::open_file final : public raft::file {
 public:
  open_file(disk& owner, inode_ref target, std::string path)
      : owner_(owner), target_(std::move(target)), path_(std::move(path)), life_(owner.life_) {
    ++target_->handles;
  }
  ~open_file() override { --target_->handles; }

  absl::Status write(std::uint64_t offset, std::string_view data) override {
    if (!alive()) return dead();
    if (absl::Status fits = check_end_of_file(offset, data.size()); !fits.ok()) return fits;
    return owner_.write(target_, offset, data);
  }
  absl::StatusOr<std::string> read(std::uint64_t offset, std::size_t size) override {
    if (!alive()) return dead();
    return owner_.read(target_, path_, offset, size);
  }
  absl::StatusOr<shared_bytes> read_shared(std::uint64_t offset, std::size_t size) override {
    auto bytes = read(offset, size);
    if (!bytes.ok()) return bytes.status();
    if (!owner_.has_mappings_) return shared_bytes{*std::move(bytes)};
    return owner_.mappings_->add(target_, offset, *std::move(bytes));
  }
  absl::Status sync() override { return alive() ? owner_.sync(target_) : dead(); }
  absl::Status truncate(std::uint64_t size) override {
    if (!alive()) return dead();
    if (absl::Status fits = check_end_of_file(size, 0); !fits.ok()) return fits;
    const std::uint64_t before = target_->cache.size();
    target_->cache.truncate(size);
    owner_.count_growth(*target_, before);
    owner_.changes_->add({.kind = operation_kind::truncate, .target = target_, .offset = size});
    return absl::OkStatus();
  }
  absl::StatusOr<std::uint64_t> size() override {
    if (!alive()) return dead();
    return target_->cache.size();
  }

 private:
  [[nodiscard]] bool alive() const { return life_ == owner_.life_; }
  [[nodiscard]] absl::Status dead() const {
    return absl::AbortedError(absl::StrCat("The process that opened ", path_, " is dead."));
  }

  disk& owner_;
  inode_ref target_;
  std::string path_;
  std::uint64_t life_;
};

/// A lock may outlive the disk, because unfinished work of an ended process holds the log.
class disk::held_lock final : public raft::directory_lock {
 public:
  held_lock(std::shared_ptr<std::set<std::string>> locks, std::string key, inode_ref file)
      : locks_(std::move(locks)), key_(std::move(key)), file_(std::move(file)) {}
  ~held_lock() override { locks_->erase(key_); }

 private:
  std::shared_ptr<std::set<std::string>> locks_;
  std::string key_;
  inode_ref file_;  // keeps its address, which is the key, from being used again
};

disk::disk(prng rng, disk_model model)
    : rng_(rng.fork()),
      crashes_(rng),
      root_(std::make_shared<inode>()),
      changes_(std::make_unique<disk_parts::write_back>(model)),
      mappings_(std::make_unique<disk_parts::mappings>()) {
  root_->is_directory = true;
}

disk::~disk() {
  changes_->empty_moved_directories();
}

absl::Status disk::planned_fault::due() {
  if (error.ok()) return absl::OkStatus();
  if (after > 0) {
    --after;
    return absl::OkStatus();
  }
  return std::exchange(error, absl::OkStatus());
}

void disk::fail_next_sync(absl::Status error, std::size_t after) {
  sync_fault_ = {std::move(error), after};
}

void disk::fail_next_write(absl::Status error, std::size_t after) {
  write_fault_ = {std::move(error), after};
}

void disk::forget_faults() {
  sync_fault_ = {};
  write_fault_ = {};
  unreadable_ = nullptr;
  space_bytes_ = ~std::uint64_t{0};
}

std::uint64_t disk::used_bytes() const {
  std::uint64_t sum = named_bytes_;
  for (const inode_ref& file : removed_)
    sum += file->handles == 0 ? 0 : file->cache.size();
  return sum;
}

void disk::count_growth(const inode& file, std::uint64_t size_before) {
  if (file.links != 0) named_bytes_ += file.cache.size() - size_before;
}

std::optional<raft::disk_space> disk::space(const std::string& /*directory*/) {
  if (size_ == 0) return std::nullopt;
  return raft::disk_space{free_bytes(), size_};
}

bool disk::is_dirty(const std::string& path) const {
  const inode_ref file = find(root_, path, disk_parts::in_cache);
  return file != nullptr && (!file->unsynced.empty() || changes_->is_writing(file));
}

bool disk::has_durable(const std::string& path) const {
  return find(root_, path, disk_parts::on_media) != nullptr;
}

std::string disk::media_of(const std::string& path, std::uint64_t offset, std::size_t size) const {
  return find(root_, path, disk_parts::on_media)->media.read(offset, size);
}

void disk::overwrite(const std::string& path, std::uint64_t offset, std::string_view bytes) {
  note_alteration(path);
  was_overwritten_ = true;
  ++media_version_;
  inode& file = *find(root_, path, disk_parts::on_media);
  file.media.write(offset, bytes);
  const std::uint64_t before = file.cache.size();
  file.cache.write(offset, bytes);
  count_growth(file, before);
  if (!file.unsynced.empty()) file.settled.write(offset, bytes);
}

void disk::corrupt(const std::string& path, std::uint64_t offset, std::string_view masks) {
  note_alteration(path);
  const inode_ref file = find(root_, path, disk_parts::in_cache);
  for (const char mask : masks) {
    if (mask != 0) file->corruption[offset] = mask;
    ++offset;
  }
  mappings_->refresh();
}

void disk::undo_corruption(const std::string& path, std::uint64_t from) {
  auto& corruption = find(root_, path, disk_parts::in_cache)->corruption;
  corruption.erase(corruption.lower_bound(from), corruption.end());
  mappings_->refresh();
}

void disk::lose_sector(const std::string& path, std::uint64_t offset) {
  note_alteration(path);
  lost_[path].insert(offset);
}

std::map<std::string, std::uint64_t> disk::corrupted_files() const {
  std::map<std::string, std::uint64_t> found;
  for (const auto& [path, file] : walk(root_, disk_parts::in_cache)) {
    if (!file->corruption.empty() && file->corruption.begin()->first < file->cache.size())
      found[path] = file->corruption.begin()->first;
  }
  for (const auto& [path, sectors] : lost_) {
    std::uint64_t& first = found.try_emplace(path, *sectors.begin()).first->second;
    first = std::min(first, *sectors.begin());
  }
  return found;
}

bool disk::is_mapped() const {
  return !mappings_->empty();
}

shared_bytes disk::without_corruption(const shared_bytes& bytes) const {
  return mappings_->without_corruption(bytes);
}

absl::StatusOr<std::string> disk::read(
    const inode_ref& source, const std::string& path, std::uint64_t offset, std::size_t size) {
  if (unreadable_ && unreadable_(path)) {
    ++counts_.reads_refused;
    note_alteration(path);
    return absl::InternalError(absl::StrCat("The device cannot read ", path, "."));
  }
  if (const auto lost = lost_.find(path); lost != lost_.end()) {
    for (const std::uint64_t begin : lost->second) {
      if (begin >= offset + size || offset >= begin + pages::sector_bytes) continue;
      ++counts_.reads_refused;
      return absl::InternalError(absl::StrCat("The device cannot read ", path, " at ", begin, "."));
    }
  }
  std::string bytes = source->cache.read(offset, size);
  source->add_corruption(offset, bytes);
  return bytes;
}

void disk::complete_syncs() {
  ++media_version_;
  changes_->complete_syncs();
}

void disk::commit_journal() {
  if (changes_->model() != disk_model::ext4) return;
  ++media_version_;
  changes_->commit_journal();
}

void disk::kill() {
  ++media_version_;
  changes_->kill(counts_);
  end_process();
}

void disk::crash() {
  const disk_parts::cache_record before{root_};
  // Each crash has its own random stream, so that what one tears does not affect the next.
  prng rng = crashes_.fork();
  ++media_version_;
  changes_->crash(root_, rng, counts_);
  named_bytes_ = recount_links(root_);
  end_process();
  last_loss_ = before.describe_changes(root_);
}

std::uint64_t disk::last_change() const {
  return changes_->last_change();
}

std::size_t disk::operations_in_flight() const {
  return changes_->operations_in_flight();
}

std::string disk::describe_work(std::size_t count) const {
  return changes_->describe_work(count);
}

std::unique_ptr<raft::file> disk::handle_of(inode_ref file, std::string path) {
  return std::make_unique<open_file>(*this, std::move(file), std::move(path));
}

absl::Status disk::write(const inode_ref& target, std::uint64_t offset, std::string_view data) {
  absl::Status error = write_fault_.due();
  if (!error.ok()) {
    data = data.substr(0, static_cast<std::size_t>(rng_.below(data.size() + 1)));
  } else if (const std::uint64_t size = target->cache.size(); offset + data.size() > size) {
    const std::uint64_t used = used_bytes();
    const std::uint64_t rest_of_page = cuts_at_pages_ ? (0 - size) % pages::page_bytes : 0;
    const std::uint64_t room =
        size + std::max(rest_of_page, space_bytes_ > used ? space_bytes_ - used : 0);
    if (offset + data.size() > room) {
      data = data.substr(0, static_cast<std::size_t>(room > offset ? room - offset : 0));
      error = absl::ResourceExhaustedError(
          "The simulated disk is full. Free some space, then start again.");
    }
  }
  if (!error.ok() && cuts_at_pages_) {
    const std::uint64_t border = (offset + data.size()) / pages::page_bytes * pages::page_bytes;
    data = data.substr(0, static_cast<std::size_t>(border > offset ? border - offset : 0));
  }
  ++(error.ok() ? counts_.writes : counts_.failed_writes);
  counts_.bytes += data.size();
  if (!data.empty()) {
    const std::uint64_t before = target->cache.size();
    target->cache.write(offset, data);
    count_growth(*target, before);
    target->corruption.erase(
        target->corruption.lower_bound(offset),
        target->corruption.lower_bound(offset + data.size()));
    changes_->add(
        {.kind = operation_kind::write,
         .target = target,
         .offset = offset,
         .data = std::string(data)});
  }
  return error;
}

absl::Status disk::sync(const inode_ref& target) {
  absl::Status error = sync_fault_.due();
  ++(error.ok() ? counts_.syncs : counts_.failed_syncs);
  changes_->add(
      {.kind = error.ok() ? operation_kind::sync : operation_kind::failed_sync,
       .target = target,
       .scope = std::exchange(next_sync_, {})});
  return error;
}

absl::Status disk::sync_directory(const std::string& directory) {
  const sync_scope scope = std::exchange(next_sync_, {});
  const auto at = locate_directory(root_, "sync the directory", directory);
  if (!at.ok()) return at.status();
  absl::Status error = sync_fault_.due();
  ++(error.ok() ? counts_.syncs : counts_.failed_syncs);
  if (!error.ok()) return error;
  changes_->add({.kind = operation_kind::sync_directory, .target = at->found, .scope = scope});
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<raft::directory_lock>> disk::lock(const std::string& directory) {
  const std::string path = has_lock_files_ ? directory + "/lock" : directory;
  if (has_lock_files_ && !open(path, raft::open_mode::existing).ok()) {
    if (const auto made = open(path, raft::open_mode::create); !made.ok()) return made.status();
  }
  const auto at = locate(root_, "lock", path);
  if (!at.ok()) return at.status();
  const std::string key = has_lock_files_ ? absl::StrCat(absl::Hex(at->found.get())) : at->path;
  if (!locks_->insert(key).second) {
    return absl::FailedPreconditionError(
        absl::StrCat("The data directory is in use: ", directory, " is locked."));
  }
  return std::make_unique<held_lock>(locks_, key, at->found);
}

void disk::end_process() {
  ++life_;
  next_sync_ = {};
  removed_.clear();
  locks_ = std::make_shared<std::set<std::string>>();
}

}  // namespace atomix::sim
