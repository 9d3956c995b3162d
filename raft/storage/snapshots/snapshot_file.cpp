// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/snapshots/snapshot_file.hpp"

#include "instrumentation/constant.hpp"
#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"
#include "raft/core/configuration.hpp"
#include "raft/storage/files/little_endian.hpp"
#include "raft/storage/snapshots/snapshot_layout.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace atomix::raft {
namespace {

using snapshot_layout::at_block_size;
using snapshot_layout::at_codec;
using snapshot_layout::at_last;
using snapshot_layout::block_data_bytes;
using snapshot_layout::number_bytes;

constexpr std::string_view snapshot_suffix = ".snapshot";
constexpr std::size_t index_digits = 16;
constexpr std::uint32_t version_known = 1;
constexpr std::size_t file_header_bytes = snapshot_layout::header_bytes;
constexpr std::size_t block_header_bytes = snapshot_layout::header_bytes;
// The file is synced in steps, so that other users of the disk, such as the log, never wait long.
constexpr std::uint64_t sync_distance = block_data_bytes;

constexpr std::size_t at_version = 8;

constexpr std::size_t start_numbers = 4;

std::string file_header() {
  std::string header(file_header_bytes, '\0');
  std::copy(snapshot_layout::magic.begin(), snapshot_layout::magic.end(), header.begin());
  put(header.data() + at_version, version_known);
  return header;
}

// The name is stored among the limits, where older versions accept it. They carry it along, also
// through a restore under another name, so its value ties it to the cluster's UUID.
constexpr std::string_view name_prefix = "cluster name ";

/// Removes all names from the limits, and returns that of this cluster; empty if there is none.
std::string take_cluster_name(configuration& c) {
  std::string name;
  auto i = c.limits.lower_bound(std::string{name_prefix});
  for (; i != c.limits.end() && i->first.starts_with(name_prefix); i = c.limits.erase(i))
    if (i->second == crc32c(c.cluster)) name = i->first.substr(name_prefix.size());
  return name;
}

configuration with_cluster_name(configuration c, const std::string& name) {
  if (name.empty()) return c;
  take_cluster_name(c);
  c.limits[std::string{name_prefix} + name] = crc32c(c.cluster);
  return c;
}

std::string encode_start(const log_start& start) {
  std::string bytes(start_numbers * number_bytes, '\0');
  put(bytes.data(), start.id.term.value());
  put(bytes.data() + number_bytes, start.id.index.value());
  put(bytes.data() + 2 * number_bytes, start.time.value());
  put(bytes.data() + 3 * number_bytes, start.configured.value());
  if (!start.configured.is_none())
    bytes += encode(with_cluster_name(start.members, start.cluster_name));
  return bytes;
}

std::optional<log_start> decode_start(std::string_view bytes) {
  if (bytes.size() < start_numbers * number_bytes) return std::nullopt;
  const auto number = [bytes](std::size_t which) {
    return get<std::uint64_t>(bytes.data() + which * number_bytes);
  };
  log_start start;
  start.id = {term_t{number(0)}, index_t{number(1)}};
  start.time = log_time{number(2)};
  start.configured = index_t{number(3)};
  const std::string_view members = bytes.substr(start_numbers * number_bytes);
  if (start.configured.is_none()) return members.empty() ? std::optional{start} : std::nullopt;
  auto decoded = decode_configuration(members);
  if (!decoded.ok()) return std::nullopt;
  start.members = *std::move(decoded);
  start.cluster_name = take_cluster_name(start.members);
  return start;
}

}  // namespace

std::string snapshot_name(index_t index) {
  return absl::StrFormat("%016d.snapshot", index.value());
}

std::vector<index_t> snapshots_among(const std::vector<std::string>& names) {
  std::vector<index_t> found;
  for (const std::string_view name : names) {
    if (name.size() < index_digits + snapshot_suffix.size() || !name.ends_with(snapshot_suffix))
      continue;
    const char* const end = name.data() + name.size() - snapshot_suffix.size();
    std::uint64_t index = 0;
    const auto parsed = std::from_chars(name.data(), end, index);
    if (parsed.ec == std::errc{} && parsed.ptr == end) found.emplace_back(index);
  }
  std::sort(found.rbegin(), found.rend());
  return found;
}

snapshot_writer::snapshot_writer(std::unique_ptr<file> target, bool durable)
    : target_(std::move(target)), durable_(durable), block_(block_header_bytes, '\0') {}

absl::StatusOr<std::unique_ptr<snapshot_writer>> snapshot_writer::create(
    file_system& files, const std::string& path, const log_start& start, bool durable) {
  if (auto s = files.remove(path); !s.ok() && !absl::IsNotFound(s)) return s;
  auto opened = files.open(path, open_mode::create);
  if (!opened.ok()) return opened.status();
  std::unique_ptr<snapshot_writer> made{new snapshot_writer(*std::move(opened), durable)};
  const std::string header = file_header();
  if (auto s = made->target_->write(0, header); !s.ok()) return s;
  made->position_ = header.size();
  made->crc_ = crc32c(header);
  if (auto s = made->add(encode_start(start)); !s.ok()) return s;
  return made;
}

absl::Status snapshot_writer::add(std::string_view part) {
  if (auto s = begin_part(part.size()); !s.ok()) return s;
  return append(part);
}

absl::Status snapshot_writer::begin_part(std::uint64_t size) {
  ATOMIX_CHECK(!open_, "a part ends before the next one begins");
  char bytes[number_bytes];
  put(bytes, size);
  return append({bytes, sizeof bytes});
}

// The size gets a block of its own, so that it lies in one piece in the file.
absl::Status snapshot_writer::begin_open_part() {
  if (block_.size() > block_header_bytes)
    if (auto s = write_block(false); !s.ok()) return s;
  const std::uint64_t position = position_;
  if (auto s = begin_part(0); !s.ok()) return s;
  if (auto s = write_block(false); !s.ok()) return s;
  open_.emplace(open_part::block{position, block_header_bytes + number_bytes, crc_});
  return absl::OkStatus();
}

absl::Status snapshot_writer::end_open_part() {
  ATOMIX_CHECK(open_.has_value(), "a part is open");
  if (auto s = open_->correct_some(*target_); !s.ok()) return s;
  if (!open_->is_correct()) return sync();
  crc_ ^= open_->crc_change();
  open_.reset();
  return absl::OkStatus();
}

absl::Status snapshot_writer::append(std::string_view piece) {
  if (open_) open_->add_bytes(piece.size());
  while (!piece.empty()) {
    const std::size_t room = block_header_bytes
                             + drawn(constant::snapshot_block_bytes, block_data_bytes)
                             - block_.size();
    if (room == 0) {
      if (auto s = write_block(false); !s.ok()) return s;
      continue;
    }
    block_ += piece.substr(0, room);
    piece.remove_prefix(std::min(room, piece.size()));
  }
  return absl::OkStatus();
}

absl::Status snapshot_writer::write_block(bool is_last) {
  put(block_.data() + at_block_size,
      static_cast<std::uint32_t>(block_.size() - block_header_bytes));
  block_[at_codec] = 0;  // not compressed
  block_[at_last] = is_last ? 1 : 0;
  crc_ = crc32c(std::string_view(block_).substr(at_block_size), crc_);
  put(block_.data(), crc_);
  if (auto s = target_->write(position_, block_); !s.ok()) return s;
  if (open_) open_->add_block({position_, block_.size(), crc_});
  position_ += block_.size();
  block_.resize(block_header_bytes);
  return position_ - synced_ < sync_distance ? absl::OkStatus() : sync();
}

absl::Status snapshot_writer::sync() {
  synced_ = position_;
  return durable_ ? target_->sync() : absl::OkStatus();
}

absl::Status snapshot_writer::finish() {
  ATOMIX_CHECK(!open_, "a complete snapshot has the size of each part");
  if (auto s = write_block(true); !s.ok()) return s;
  return sync();
}

snapshot_reader::snapshot_reader(std::unique_ptr<file> source, std::string path, std::uint64_t size)
    : source_(std::move(source)), path_(std::move(path)), size_(size) {}

absl::StatusOr<std::unique_ptr<snapshot_reader>> snapshot_reader::open(
    file_system& files, const std::string& path, read_from source) {
  auto opened = files.open(path, open_mode::existing);
  if (!opened.ok()) return opened.status();
  if (source == read_from::media) (*opened)->bypass_cache();
  const auto size = (*opened)->size();
  if (!size.ok()) return size.status();
  std::unique_ptr<snapshot_reader> made{new snapshot_reader(*std::move(opened), path, *size)};
  if (auto s = made->read_start(); !s.ok()) return s;
  return made;
}

absl::Status snapshot_reader::damaged_here(const char* what) const {
  return absl::DataLossError(
      absl::StrCat(path_, " at offset ", position_, ": the snapshot is damaged: ", what));
}

absl::Status snapshot_reader::read_start() {
  const auto header = source_->read(0, file_header_bytes);
  if (!header.ok()) return header.status();
  if (header->size() < file_header_bytes || !header->starts_with(snapshot_layout::magic))
    return damaged_here("it does not begin as snapshots do");
  const auto version = get<std::uint32_t>(header->data() + at_version);
  if (version != version_known) {
    // The first checksum covers the version: it tells a flipped bit from another format.
    position_ = file_header_bytes;
    crc_ = crc32c(file_header());
    const bool was_known = read_block().ok();
    position_ = at_version;
    if (was_known) return damaged_here("its version does not match the checksum");
    return absl::FailedPreconditionError(
        absl::Substitute(
            "$0 has version $1, and this program reads version $2 only. Use the program that wrote "
            "it, or a newer one.",
            path_,
            version,
            version_known));
  }
  position_ = header->size();
  crc_ = crc32c(*header);
  auto first = next();
  if (!first.ok()) return first.status();
  const auto start = first->has_value() ? decode_start(**first) : std::nullopt;
  if (!start) return damaged_here("it does not say which entry it stands for");
  start_ = *start;
  return absl::OkStatus();
}

absl::Status snapshot_reader::read_block() {
  const auto header = source_->read(position_, block_header_bytes);
  if (!header.ok()) return header.status();
  if (header->size() < block_header_bytes) return damaged_here("it ends too early");
  const auto size = get<std::uint32_t>(header->data() + at_block_size);
  if (size > block_data_bytes) return damaged_here("a block is too large");
  auto data = source_->read(position_ + block_header_bytes, size);
  if (!data.ok()) return data.status();
  if (data->size() < size) return damaged_here("it ends too early");
  crc_ = crc32c(*data, crc32c(std::string_view(*header).substr(at_block_size), crc_));
  if (crc_ != get<std::uint32_t>(header->data()))
    return damaged_here("a block does not match its checksum");
  if ((*header)[at_codec] != 0) {
    return absl::FailedPreconditionError(
        absl::StrCat(
            path_, " is encoded in a way that this program does not know. Use a newer one."));
  }
  is_last_ = (*header)[at_last] != 0;
  position_ += block_header_bytes + size;
  block_ = *std::move(data);
  used_ = 0;
  return is_last_ && position_ != size_ ? check_trailer() : absl::OkStatus();
}

// The hash for etcdctl is not verified, because our own checksums cover the same bytes.
absl::Status snapshot_reader::check_trailer() const {
  constexpr std::uint64_t hash_bytes = 32;
  const std::string padding = padding_for_etcdctl(position_);
  if (size_ == position_ + padding.size() + hash_bytes) {
    const auto found = source_->read(position_, padding.size());
    if (!found.ok() || *found == padding) return found.status();
  }
  return damaged_here("something follows its end");
}

absl::StatusOr<std::string_view> snapshot_reader::piece() {
  while (left_ > 0 && used_ == block_.size()) {
    if (is_last_) return damaged_here("a part is cut off");
    if (auto s = read_block(); !s.ok()) return s;
  }
  const std::string_view taken = std::string_view(block_).substr(used_, left_);
  used_ += taken.size();
  left_ -= taken.size();
  return taken;
}

absl::StatusOr<std::string> snapshot_reader::rest_of_part() {
  std::string all;
  all.reserve(std::min(left_, size_));
  while (left_ > 0) {
    const auto more = piece();
    if (!more.ok()) return more.status();
    all += *more;
  }
  return all;
}

absl::StatusOr<bool> snapshot_reader::begin_part() {
  while (used_ == block_.size() && !is_last_)
    if (auto s = read_block(); !s.ok()) return s;
  if (used_ == block_.size()) return false;
  left_ = number_bytes;
  const auto size = rest_of_part();
  if (!size.ok()) return size.status();
  left_ = get<std::uint64_t>(size->data());
  return true;
}

absl::StatusOr<std::optional<std::string>> snapshot_reader::next() {
  const auto is_there = begin_part();
  if (!is_there.ok()) return is_there.status();
  if (!*is_there) return std::optional<std::string>{};
  auto part = rest_of_part();
  if (!part.ok()) return part.status();
  return std::optional<std::string>{*std::move(part)};
}

absl::StatusOr<bool> snapshot_reader::skip(std::uint64_t bytes) {
  for (const std::uint64_t from = position_; position_ - from < bytes;) {
    const auto more = piece();
    if (!more.ok()) return more.status();
    if (!more->empty()) continue;
    if (auto has_more = begin_part(); !has_more.value_or(false)) return has_more;
  }
  return true;
}

absl::StatusOr<snapshot_facts> check_snapshot(file_system& files, const std::string& path) {
  const auto opened = snapshot_reader::open(files, path);
  if (!opened.ok()) return opened.status();
  if (const auto more = (*opened)->skip(~std::uint64_t{0}); !more.ok()) return more.status();
  return snapshot_facts{(*opened)->start(), (*opened)->bytes()};
}

}  // namespace atomix::raft
