// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/tar_reader.hpp"

#include "sim/guest/tracing/loaded_library.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <initializer_list>
#include <stdexcept>
#include <utility>

namespace atomix::guest {

namespace {

const loaded_library& libarchive() {
  static const loaded_library library{"libarchive.so.13"};
  return library;
}

std::string text_or_empty(const char* text) {
  return text == nullptr ? "" : text;
}

std::shared_ptr<archive> new_archive(std::initializer_list<int (*)(archive*)> supports) {
  std::shared_ptr<archive> made{
      ATOMIX_LOADED(libarchive(), archive_read_new)(),
      ATOMIX_LOADED(libarchive(), archive_read_free)};
  for (auto* const support : supports)
    support(made.get());
  return made;
}

constexpr std::size_t piece_bytes = 256U << 10U;

}  // namespace

tar_reader::tar_reader(const std::string& path, std::string subject)
    : subject_(std::move(subject)),
      compressed_(new_archive(
          {ATOMIX_LOADED(libarchive(), archive_read_support_format_raw),
           ATOMIX_LOADED(libarchive(), archive_read_support_format_empty),
           ATOMIX_LOADED(libarchive(), archive_read_support_filter_gzip),
           ATOMIX_LOADED(libarchive(), archive_read_support_filter_bzip2),
           ATOMIX_LOADED(libarchive(), archive_read_support_filter_xz),
           ATOMIX_LOADED(libarchive(), archive_read_support_filter_zstd)})),
      plain_(piece_bytes, '\0'),
      archive_(new_archive({ATOMIX_LOADED(libarchive(), archive_read_support_format_tar)})) {
  auto* const open_file = ATOMIX_LOADED(libarchive(), archive_read_open_filename);
  if (open_file(compressed_.get(), path.c_str(), piece_bytes) != ARCHIVE_OK) refuse();
  archive_entry* whole = nullptr;
  const int result =
      ATOMIX_LOADED(libarchive(), archive_read_next_header)(compressed_.get(), &whole);
  if (result != ARCHIVE_OK && result != ARCHIVE_EOF) refuse();
  has_plain_bytes_ = result == ARCHIVE_OK;
  const auto read_plain = [](archive* /*reader*/, void* self, const void** bytes) {
    *bytes = static_cast<tar_reader*>(self)->plain_.data();
    return static_cast<tar_reader*>(self)->fill_plain();
  };
  auto* const open = ATOMIX_LOADED(libarchive(), archive_read_open);
  if (open(archive_.get(), this, nullptr, read_plain, nullptr) != ARCHIVE_OK) refuse();
}

ssize_t tar_reader::fill_plain() {
  constexpr std::size_t block_bytes = 512;
  if (has_plain_bytes_) {
    const ssize_t size = ATOMIX_LOADED(libarchive(), archive_read_data)(
        compressed_.get(), plain_.data(), plain_.size());
    if (size < 0) return -1;
    plain_bytes_ += static_cast<std::uint64_t>(size);
    plain_sum_.add({plain_.data(), static_cast<std::size_t>(size)});
    has_plain_bytes_ = size != 0;
    if (has_plain_bytes_) return size;
  }
  if (std::exchange(is_padded_, true)) return 0;
  std::ranges::fill(plain_, '\0');
  const std::size_t padding = (block_bytes - plain_bytes_ % block_bytes) % block_bytes;
  return static_cast<ssize_t>(padding + 2 * block_bytes);
}

void tar_reader::refuse() const {
  auto* const error_of = ATOMIX_LOADED(libarchive(), archive_error_string);
  std::string cause = text_or_empty(error_of(compressed_.get()));
  if (cause.empty()) cause = text_or_empty(error_of(archive_.get()));
  throw std::runtime_error{subject_ + " is damaged, or no tar file: " + cause};
}

// A name that does not fit the locale gives a warning, and keeps its bytes.
std::optional<tar_entry> tar_reader::next() {
  archive_entry* entry = nullptr;
  const int result = ATOMIX_LOADED(libarchive(), archive_read_next_header)(archive_.get(), &entry);
  if (result == ARCHIVE_EOF) return std::nullopt;
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN) refuse();
  return tar_entry{
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_pathname)(entry)),
      ATOMIX_LOADED(libarchive(), archive_entry_mode)(entry),
      ATOMIX_LOADED(libarchive(), archive_entry_mtime)(entry),
      static_cast<std::uint64_t>(ATOMIX_LOADED(libarchive(), archive_entry_size)(entry)),
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_symlink)(entry)),
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_hardlink)(entry)),
      {static_cast<uid_t>(ATOMIX_LOADED(libarchive(), archive_entry_uid)(entry)),
       static_cast<gid_t>(ATOMIX_LOADED(libarchive(), archive_entry_gid)(entry))}};
}

std::optional<tar_piece> tar_reader::read() {
  const void* bytes = nullptr;
  std::size_t size = 0;
  la_int64_t offset = 0;
  const int result =
      ATOMIX_LOADED(libarchive(), archive_read_data_block)(archive_.get(), &bytes, &size, &offset);
  if (result == ARCHIVE_EOF) return std::nullopt;
  if (result != ARCHIVE_OK) refuse();
  return tar_piece{offset, {static_cast<const char*>(bytes), size}};
}

std::string tar_reader::finish() {
  constexpr std::uint64_t padding_max = 64U << 20U;
  for (const std::uint64_t end = plain_bytes_; has_plain_bytes_;) {
    if (fill_plain() < 0) refuse();
    if (plain_bytes_ - end > padding_max)
      throw std::runtime_error{subject_ + " is damaged: it goes on after its last entry"};
  }
  return plain_sum_.finish();
}

}  // namespace atomix::guest
