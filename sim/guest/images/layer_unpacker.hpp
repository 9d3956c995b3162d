// SPDX-License-Identifier: Apache-2.0
/// \file Lays the tar files of an image over each other in a directory. No entry lands outside it:
/// links are followed as if the directory were the root.
#pragma once

#include "sim/guest/images/tar_reader.hpp"

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <utility>

namespace atomix::guest {

class layer_unpacker {
 public:
  /// `root` exists, and nobody else changes it. `bytes_max` is for all layers together.
  layer_unpacker(std::string root, std::uint64_t bytes_max)
      : root_(std::move(root)), bytes_max_(bytes_max) {}

  /// Throws `runtime_error`, which calls the file `subject`. Devices and pipes are left out.
  /// Returns the SHA-256 of the uncompressed file.
  std::string add(const std::string& file, const std::string& subject);
  [[nodiscard]] const rights_table& rights() const { return rights_; }

 private:
  /// Returns the path on the host. Its last part may be a link.
  [[nodiscard]] std::filesystem::path place_of(const std::string& name) const;
  void add_entry(const tar_entry& entry, tar_reader& content);
  void note_rights(const std::string& path, const tar_entry& entry);
  void apply_whiteout(const std::filesystem::path& path, const tar_entry& entry) const;
  void add_hard_link(const std::filesystem::path& path, const tar_entry& entry) const;
  void write_file(const std::filesystem::path& path, const tar_entry& entry, tar_reader& content);
  void remove_older_files(const std::filesystem::path& directory) const;
  void count(std::uint64_t bytes);

  std::string root_;
  std::uint64_t bytes_max_;
  std::uint64_t bytes_ = 0;
  std::set<std::string> added_;  // by the present layer, with the directories above
  std::set<std::string> left_out_;
  rights_table rights_;
};

}  // namespace atomix::guest
