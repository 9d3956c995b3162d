// SPDX-License-Identifier: Apache-2.0
// Finds an image by its name. It pulls and builds nothing.
#include "sim/guest/base/host_command.hpp"
#include "sim/guest/images/image.hpp"
#include "sim/guest/images/image_cache.hpp"
#include "sim/guest/images/image_layout.hpp"
#include "sim/guest/images/tar_reader.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/substitute.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

constexpr std::size_t index_bytes_max = 4U << 20U;

/// The files of an image that list names, by their own names.
using index_files = std::map<std::string, std::string>;

index_files indexes_in(const std::filesystem::path& path) {
  index_files found{{"manifest.json", {}}, {"index.json", {}}};
  if (std::filesystem::is_directory(path)) {
    for (auto& [name, text] : found) {
      std::ifstream file{path / name, std::ios::binary};
      text.resize(index_bytes_max);
      text.resize(static_cast<std::size_t>(file.read(text.data(), std::ssize(text)).gcount()));
    }
    return found;
  }
  tar_reader archive{path, "it"};
  while (const std::optional<tar_entry> entry = archive.next()) {
    const auto index = found.find(std::filesystem::path{entry->path}.lexically_normal());
    if (index == found.end() || entry->size > index_bytes_max) continue;
    while (const std::optional<tar_piece> piece = archive.read())
      index->second += piece->bytes;
  }
  return found;
}

std::string file_name_for(const std::string& image) {
  return absl::StrReplaceAll(short_name(image), {{"/", "_"}, {":", "_"}});
}

class image_directory {
 public:
  explicit image_directory(const std::filesystem::path& directory) {
    const std::set<std::filesystem::path> sorted(
        std::filesystem::directory_iterator{std::filesystem::canonical(directory)}, {});
    for (const std::filesystem::path& each : sorted) {
      try {
        if (std::filesystem::is_directory(each) || std::filesystem::is_regular_file(each))
          add(each);
      } catch (const std::runtime_error&) {
        others_.push_back(each.filename());
      }
    }
  }

  /// Throws `runtime_error` if several files have the image.
  [[nodiscard]] std::optional<std::string> find(const std::string& image) const {
    auto found = by_name_.find(short_name(image));
    if (found == by_name_.end()) found = by_name_.find(file_name_for(image));
    if (found == by_name_.end()) return std::nullopt;
    if (found->second.size() == 1) return *found->second.begin();
    throw std::runtime_error{
        "several files have it: " + absl::StrJoin(found->second, ", ") + ". Keep only one"};
  }

  [[nodiscard]] std::string describe() const {
    std::string text = "The directory has ";
    for (const auto& [name, sources] : by_name_)
      absl::StrAppend(&text, name == by_name_.begin()->first ? "" : ", ", name);
    if (by_name_.empty()) text += "no image";
    if (others_.empty()) return text;
    return text + ". These are damaged, or no images: " + absl::StrJoin(others_, ", ");
  }

 private:
  // An OCI layout may name only the tag of its image, or nothing. So the file's name counts too.
  void add(const std::filesystem::path& path) {
    const index_files indexes = indexes_in(path);
    const std::string& docker = indexes.at("manifest.json");
    const std::string& index = docker.empty() ? indexes.at("index.json") : docker;
    if (index.empty()) throw std::runtime_error{"no image"};
    const std::vector<std::string> names = names_in_index(index);
    for (const std::string& name : names)
      by_name_[short_name(name)].insert(path.string() + ":" + short_name(name));
    const auto is_whole = [](const std::string& name) {
      return name.contains(':') || name.contains('/');
    };
    const std::string file = path.filename();
    if (std::ranges::any_of(names, is_whole) || names.size() > 1) return;
    by_name_[file.substr(0, file.rfind(".tar"))] = {path};
  }

  std::map<std::string, std::set<std::string>> by_name_;
  std::vector<std::string> others_;
};

// The file is named after the image's id, so an image that was built again is saved again.
std::optional<std::string> saved_by(const std::string& program, const std::string& image) {
  const std::string name = " -- " + sim::shell_word(image);
  std::optional<std::string> id = output_of_host_command(
      absl::StrCat(program, " image inspect --format '{{.Id}}'", name, " 2>/dev/null"));
  if (!id) return std::nullopt;
  std::erase_if(*id, [](unsigned char c) { return !absl::ascii_isalnum(c); });
  const std::filesystem::path file = directory_of_cache() / "saved" / (*id + ".tar");
  if (std::filesystem::exists(file)) return file.string();
  std::filesystem::create_directories(file.parent_path());
  const std::string part = absl::StrCat(file.string(), ".", ::getpid());
  std::fputs(absl::StrCat("atomix: ", program, " save ", visible(image), "\n").c_str(), stderr);
  if (!output_of_host_command(absl::StrCat(program, " save -o ", sim::shell_word(part), name))) {
    std::filesystem::remove(part);
    throw std::runtime_error{program + " save has failed"};
  }
  std::filesystem::rename(part, file);
  return file.string();
}

}  // namespace

absl::StatusOr<std::string> find_image(const std::string& name, const std::string& directory) {
  static std::map<std::string, image_directory> known;  // reading one takes long
  const std::string without_digest = name.substr(0, name.find('@'));
  std::string content;
  try {
    if (!directory.empty()) {
      const image_directory& images = known.try_emplace(directory, directory).first->second;
      if (std::optional<std::string> found = images.find(without_digest)) return *found;
      content = " " + images.describe() + ".";
    }
    for (const char* program : {"docker", "podman"})
      if (std::optional<std::string> saved = saved_by(program, name)) return *saved;
  } catch (const std::runtime_error& wrong) {
    return absl::NotFoundError(visible(absl::StrCat("cannot use '", name, "': ", wrong.what())));
  }
  return absl::NotFoundError(visible(
      absl::Substitute(
          "the image '$0' is not on this machine.$1 Pull or build it with Docker or Podman. Or "
          "run elsewhere: docker save $2 -o $3.tar, and put that file into the directory of "
          "--images",
          name,
          content,
          sim::shell_word(name),
          sim::shell_word(file_name_for(without_digest)))));
}

}  // namespace atomix::guest
