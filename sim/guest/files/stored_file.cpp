// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/stored_file.hpp"

#include "sim/guest/files/disk_trees.hpp"

#include <algorithm>
#include <utility>

namespace atomix::guest {

namespace {

constexpr word image_piece = 16 * page_bytes;

std::unique_ptr<raft::file> open_on(
    disk_access& disk, raft::file_system& files, const std::string& path) {
  auto opened = files.open(path, raft::open_mode::existing);
  disk.check(opened.status());
  return *std::move(opened);
}

// Linux writes whole pages, so a write also saves what a failed sync has left in its pages. The
// simulated disk does that only for the bytes that are written again.
void rewrite_rest_of_pages(raft::file& file, word begin, word end) {
  for (const auto& [from, to] :
       {std::pair{begin / page_bytes * page_bytes, begin}, {end, whole_pages(end)}}) {
    const auto rest = file.read(to_size(from), to_size(to - from));
    if (rest.ok() && !rest->empty()) file.write(to_size(from), *rest).IgnoreError();
  }
}

}  // namespace

void disk_access::check(const absl::Status& result) {
  if (result.ok()) return;
  require(!absl::IsInvalidArgument(result), EFBIG);
  has_failed = true;
  throw call_error{absl::IsResourceExhausted(result) ? ENOSPC : EIO};
}

void disk_access::begin_sync(word begin, word end, std::function<absl::Status()> call) {
  if (begun == nullptr) return check(call());
  const sim::sync_scope scope{
      direct.last_change(),
      to_size(begin),
      end == never ? sim::sync_scope::no_limit : to_size(end)};
  begun->emplace_back([this, scope, call = std::move(call)] {
    direct.limit_next_sync(scope);
    const absl::Status result = call();
    direct.limit_next_sync({});
    check(result);
  });
}

file_status status_of(const sim::file_facts& facts, std::uint64_t device) {
  const sim::file_attributes& more = *facts.attributes;
  const mode_t usual = facts.is_directory ? S_IFDIR : more.target.empty() ? S_IFREG : S_IFLNK;
  const mode_t special = more.rights.value_or(0) & S_IFMT;
  const mode_t kind = special != 0 ? special : usual;
  const auto size =
      facts.is_directory ? page_bytes : static_cast<word>(facts.size + more.target.size());
  return {
      kind | more.rights.value_or(facts.is_directory ? 0700 : 0644),
      device,
      more.number,
      size,
      facts.is_directory ? 1 : facts.links,
      more.modified_ns.value_or(fixed_file_time),
      {more.user.value_or(guest_user), more.group.value_or(guest_user)}};
}

void change_attributes(sim::file_attributes& attributes, const status_change& what) {
  if (what.rights) attributes.rights = *what.rights | (attributes.rights.value_or(0) & S_IFMT);
  if (what.modified) attributes.modified_ns = what.modified;
  if (what.user) attributes.user = what.user;
  if (what.group) attributes.group = what.group;
}

stored_file::stored_file(disk_access& disk, const std::string& path, const sim::file_facts& facts)
    : disk_(disk),
      direct_(open_on(disk, disk.direct, path)),
      calls_(open_on(disk, disk.calls, path)),
      attributes_(facts.attributes),
      links_(facts.links) {}

// NOLINTNEXTLINE(bugprone-exception-escape): the image is in memory, and can always be read
stored_file::~stored_file() {
  save_dirty_pages();
}

void stored_file::sync_if_mapped() {
  if (!image_) return;
  save_dirty_pages();
  direct_->sync().IgnoreError();
}

void stored_file::move_to(sim::disk& other) {
  const std::string path = "/nameless";
  disk_.check(store_file(other, path, {}, direct_->read(0, to_size(size())).value()));
  direct_ = open_on(disk_, other, path);
  calls_ = open_on(disk_, other, path);
  disk_.check(other.remove(path));
}

void stored_file::reopen(const std::string& path) {
  direct_ = open_on(disk_, disk_.direct, path);
  calls_ = open_on(disk_, disk_.calls, path);
  links_ = disk_.direct.facts_of(path).value().links;
}

file_status stored_file::status() const {
  disk_.was_used = true;
  return status_of({false, to_size(size()), links_, attributes_}, disk_.device);
}

void stored_file::change(const status_change& what) {
  change_attributes(*attributes_, what);
}

std::string stored_file::read(word offset, word size) {
  auto bytes = calls_->read(to_size(offset), to_size(size));
  disk_.check(bytes.status());
  return may_be_dirty_ && image_ ? image_->read(offset, std::ssize(*bytes)) : *std::move(bytes);
}

// The image comes first. Otherwise a crash in the call would take its old bytes for newer ones.
word stored_file::write(word offset, std::string_view bytes) {
  if (bytes.empty()) return 0;
  const absl::Status earlier = std::exchange(error_of_rest_, absl::OkStatus());
  if (offset == rest_at_) disk_.check(earlier);
  const std::size_t start = to_size(offset);
  const std::uint64_t bytes_before = disk_.direct.counts().bytes;
  if (image_) image_->write(offset, bytes);
  attributes_->modified_ns = disk_.clock.time_of_day();
  const absl::Status written = calls_->write(start, bytes);
  if (written.ok() && disk_.direct.counts().failed_syncs != 0)
    rewrite_rest_of_pages(*direct_, offset, offset + std::ssize(bytes));
  if (written.ok()) return std::ssize(bytes);
  if (image_) load_image(offset, offset + std::ssize(bytes));
  const auto count = static_cast<word>(disk_.direct.counts().bytes - bytes_before);
  if (count == 0) disk_.check(written);
  disk_.has_failed = true;
  if (count < std::ssize(bytes)) error_of_rest_ = written;
  rest_at_ = offset + count;
  return count;
}

void stored_file::truncate(word size) {
  attributes_->modified_ns = disk_.clock.time_of_day();
  disk_.check(calls_->truncate(to_size(size)));
  if (image_) image_->resize(size);
}

void stored_file::sync_range(word begin, word end) {
  sync_for(std::make_shared<std::uint64_t>(failed_syncs_), begin, end);
}

void stored_file::sync_for(const std::shared_ptr<std::uint64_t>& told, word begin, word end) {
  disk_.check(write_back(*calls_, begin, end));
  disk_.begin_sync(begin, end, [file = shared_from_this(), told] {
    absl::Status result = file->calls_->sync();
    if (!result.ok()) ++file->failed_syncs_;
    const bool has_news = std::exchange(*told, file->failed_syncs_) != file->failed_syncs_;
    if (result.ok() && has_news)
      return absl::InternalError("An earlier sync of the file has failed.");
    return result;
  });
}

int stored_file::descriptor() {
  if (!image_) {
    image_.emplace(real_file::in_memory());
    load_image(0, size());
  }
  return image_->descriptor();
}

void stored_file::load_image(word begin, word end) {
  image_->resize(size());
  for (word at = begin; at < end; at += image_piece) {
    const auto bytes = direct_->read(to_size(at), to_size(std::min(image_piece, end - at)));
    disk_.check(bytes.status());
    const bool is_hole =
        bytes->find_first_not_of('\0') == std::string::npos && image_->next_data(at) < 0;
    if (!is_hole) image_->write(at, *bytes);
  }
}

absl::Status stored_file::write_back(raft::file& to, word begin, word end) {
  if (!may_be_dirty_ || !image_) return absl::OkStatus();
  for (word at = begin; (at = image_->next_data(at)) >= 0 && at < std::min(end, size());
       at += image_piece) {
    const auto stored = direct_->read(to_size(at), to_size(std::min(image_piece, end - at)));
    const std::string mapped = image_->read(at, stored.ok() ? std::ssize(*stored) : 0);
    for (std::size_t page = 0; page < mapped.size(); page += page_bytes) {
      const std::string_view bytes = std::string_view{mapped}.substr(page, page_bytes);
      if (stored->compare(page, bytes.size(), bytes) == 0) continue;
      if (absl::Status s = to.write(to_size(at) + page, bytes); !s.ok()) return s;
    }
  }
  return absl::OkStatus();
}

}  // namespace atomix::guest
