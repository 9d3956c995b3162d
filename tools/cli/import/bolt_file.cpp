// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/bolt_file.hpp"

#include <absl/strings/str_cat.h>

#include <bit>
#include <optional>

namespace atomix::tools::etcd_import {
namespace {

constexpr std::uint64_t header_bytes = 16;  // of a page, of each of its elements, and of a bucket

// Returns at most `size` bytes; fewer where `bytes` ends.
std::string_view part_of(std::string_view bytes, std::uint64_t offset, std::uint64_t size) {
  return offset > bytes.size() ? std::string_view{} : bytes.substr(offset, size);
}

// Reads a number whose lowest byte comes first. Bytes beyond the end count as 0.
std::uint64_t number_at(std::string_view bytes, std::uint64_t offset, std::uint64_t size) {
  std::uint64_t number = 0;
  unsigned shift = 0;
  for (const char each : part_of(bytes, offset, size)) {
    number |= std::uint64_t{static_cast<unsigned char>(each)} << shift;
    shift += 8;
  }
  return number;
}

// The first two pages each describe a version of the tree.
struct meta_page {
  std::uint64_t page_size = 0;
  std::uint64_t root = 0;
  std::uint64_t pages = 0;
  std::uint64_t transaction = 0;
};

std::optional<meta_page> read_meta(std::string_view page) {
  constexpr std::uint64_t checked_bytes = 56;
  constexpr std::uint64_t page_size_min = 512;
  const std::string_view meta = part_of(page, header_bytes, checked_bytes + 8);
  std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
  for (const char each : meta.substr(0, checked_bytes))
    hash = (hash ^ static_cast<unsigned char>(each)) * 0x100000001b3;
  const meta_page found{
      number_at(meta, 8, 4),
      number_at(meta, 16, 8),
      number_at(meta, 40, 8),
      number_at(meta, 48, 8)};
  const bool is_valid = bolt_file::begins_like_one(page) && number_at(meta, 4, 4) == 2
                        && number_at(meta, checked_bytes, 8) == hash
                        && found.page_size >= page_size_min && std::has_single_bit(found.page_size);
  return is_valid ? std::optional{found} : std::nullopt;
}

}  // namespace

class bolt_file::walk {
 public:
  walk(const bolt_file& file, visitor visit)
      : file_(file), visit_(visit), bytes_left_(file.bytes_.size()) {}

  // NOLINTBEGIN(misc-no-recursion): the depth is bounded.
  absl::Status page_number(std::uint64_t number, int depth) {
    constexpr int depth_max = 64;
    if (number >= file_.bytes_.size() / file_.page_size_ || depth > depth_max) return damaged();
    const std::string_view rest = file_.bytes_.substr(number * file_.page_size_);
    if (number_at(rest, 0, 8) != number) return damaged();
    return page(rest.substr(0, (number_at(rest, 12, 4) + 1) * file_.page_size_), depth);
  }

  absl::Status page(std::string_view bytes, int depth) {
    constexpr std::uint64_t branch = 1;
    constexpr std::uint64_t leaf = 2;
    const std::uint64_t kind = number_at(bytes, 8, 2);
    const std::uint64_t end = header_bytes * (number_at(bytes, 10, 2) + 1);
    if ((kind != branch && kind != leaf) || end > bytes.size() || !spend(end)) return damaged();
    for (std::uint64_t at = header_bytes; at < end; at += header_bytes) {
      absl::Status done = kind == leaf ? element(bytes.substr(at))
                                       : page_number(number_at(bytes, at + 8, 8), depth + 1);
      if (!done.ok()) return done;
    }
    return absl::OkStatus();
  }
  // NOLINTEND(misc-no-recursion)

 private:
  static absl::Status damaged() { return absl::DataLossError("a page of it is damaged"); }

  absl::Status element(std::string_view bytes) {
    const std::uint64_t key_size = number_at(bytes, 8, 4);
    const std::uint64_t size = key_size + number_at(bytes, 12, 4);
    const std::string_view both = part_of(bytes, number_at(bytes, 4, 4), size);
    if (both.size() != size || !spend(size)) return damaged();
    return visit_(both.substr(0, key_size), both.substr(key_size));
  }

  // In a sound tree no byte is reached twice.
  bool spend(std::uint64_t bytes) {
    if (bytes > bytes_left_) return false;
    bytes_left_ -= bytes;
    return true;
  }

  const bolt_file& file_;
  visitor visit_;
  std::uint64_t bytes_left_;
};

bool bolt_file::begins_like_one(std::string_view bytes) {
  return number_at(bytes, header_bytes, 4) == 0xed0cdaed;
}

absl::StatusOr<bolt_file> bolt_file::open(std::string_view bytes) {
  std::optional<meta_page> meta = read_meta(bytes);
  if (!meta) return absl::DataLossError("its first page is damaged");
  const std::optional<meta_page> other =
      read_meta(part_of(bytes, meta->page_size, meta->page_size));
  if (other && other->transaction > meta->transaction) meta = other;
  if (meta->pages > bytes.size() / meta->page_size) return absl::DataLossError("it is cut short");
  // The second page may have been the newer one.
  if (!other) return absl::DataLossError("its second page is damaged");
  return bolt_file{bytes, meta->page_size, meta->root};
}

absl::Status bolt_file::for_each(std::string_view bucket, visitor visit) const {
  std::optional<std::string_view> found;
  const auto look = [&](std::string_view name, std::string_view value) {
    if (name == bucket) found = value;
    return absl::OkStatus();
  };
  if (absl::Status top = walk{*this, look}.page_number(root_, 0); !top.ok()) return top;
  if (!found)
    return absl::NotFoundError(absl::StrCat("it has no bucket '", std::string{bucket}, "'"));
  // A small bucket has its page right after its header.
  const std::uint64_t root = number_at(*found, 0, 8);
  walk inside{*this, visit};
  return root == 0 ? inside.page(part_of(*found, header_bytes, found->size()), 0)
                   : inside.page_number(root, 0);
}

}  // namespace atomix::tools::etcd_import
