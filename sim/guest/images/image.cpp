// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/image.hpp"

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/images/image_cache.hpp"
#include "sim/guest/images/image_layout.hpp"
#include "sim/guest/images/layer_unpacker.hpp"
#include "sim/guest/images/sha256.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace atomix::guest {

namespace {

namespace fs = std::filesystem;

struct image_source {
  fs::path path;
  std::string choice;  ///< see `read_layout`
};

// Both the path and the name may have colons.
image_source source_of(const std::string& text) {
  for (std::size_t end = text.size(); end != 0 && end != std::string::npos;
       end = text.rfind(':', end - 1)) {
    const std::string path = text.substr(0, end);
    if (fs::is_regular_file(path) || fs::is_directory(path))
      return {fs::canonical(path), end == text.size() ? "" : text.substr(end + 1)};
  }
  throw std::runtime_error{"there is no such file. To get one, run: docker save NAME -o FILE"};
}

// The files of a directory may keep their names when their content changes.
std::string name_in_cache(const image_source& source) {
  sha256 sum;
  sum.add("3");  // grows when the same image unpacks to other files than before
  if (!fs::is_directory(source.path)) {
    sum.add(sha256_of(source.path) + source.choice);
    return sum.finish();
  }
  const image_layout layout = read_layout(source.path, source.choice);
  sum.add(sha256_of(layout.configuration));
  for (const image_layer& each : layout.layers)
    sum.add(each.digest);
  return sum.finish();
}

// A path may have any bytes but 0.
void write_rights(const fs::path& file, const rights_table& all) {
  std::ofstream out{file, std::ios::binary};
  for (const auto& [path, kept] : all)
    out << kept.owner.user << ' ' << kept.owner.group << ' ' << kept.mode << path << '\0';
  out.close();
  if (!out) throw fs::filesystem_error{"", file, {errno, std::generic_category()}};
}

rights_table read_rights(const fs::path& file) {
  rights_table all;
  std::ifstream in{file, std::ios::binary};
  std::string path;
  for (file_rights kept;
       std::getline(in >> kept.owner.user >> kept.owner.group >> kept.mode, path, '\0');)
    all[path] = kept;
  return all;
}

// `into` gets the directory "root" and the files "rights" and "config.json".
void unpack_into(const fs::path& into, const image_source& source, std::uint64_t bytes_max) {
  fs::create_directories(into / "root");
  const bool is_archive = !fs::is_directory(source.path);
  if (is_archive) {
    fs::create_directory(into / "layout");
    layer_unpacker{into / "layout", bytes_max}.add(source.path, "it");
  }
  const image_layout layout =
      read_layout(is_archive ? into / "layout" : source.path, source.choice);
  const image described = read_configuration(layout.configuration);
  layer_unpacker unpacker{into / "root", bytes_max};
  for (std::size_t i = 0; i < layout.layers.size(); ++i) {
    const image_layer& layer = layout.layers[i];
    if (layer.is_digest_of_file) check_digest(layer.name, layer.digest, sha256_of(layer.file));
    const std::string uncompressed = unpacker.add(layer.file, absl::StrCat("its layer ", i + 1));
    if (!layer.is_digest_of_file) check_digest(layer.name, layer.digest, uncompressed);
  }
  const std::string root = into / "root";
  fs::create_directories(root + resolve_in_root(root, described.working_directory));
  write_rights(into / "rights", unpacker.rights());
  fs::copy_file(layout.configuration, into / "config.json");
  fs::remove_all(into / "layout");
}

// A directory of the cache gets its name only when it is complete and durable. The lock makes other
// processes wait for that, and lets this one remove what an interrupted one has left.
fs::path cached(const image_source& source, std::uint64_t bytes_max) {
  const fs::path cache = directory_of_cache();
  fs::path whole = cache / name_in_cache(source);
  if (fs::exists(whole / "config.json")) return whole;
  fs::create_directories(cache);
  const auto lock = real_file::for_reading(cache);
  ::flock(lock.descriptor(), LOCK_EX);
  if (fs::exists(whole / "config.json")) return whole;
  const std::string notice = absl::StrCat(
      "atomix: unpacking ", visible(source.path.string()), " into ", whole.string(), "\n");
  std::fputs(notice.c_str(), stderr);
  const fs::path part = cache / "unfinished";
  try {
    fs::remove_all(part);
    fs::remove_all(whole);
    unpack_into(part, source, bytes_max);
  } catch (const std::runtime_error&) {
    std::error_code ignored;
    fs::remove_all(part, ignored);
    throw;
  }
  ::syncfs(lock.descriptor());
  fs::rename(part, whole);
  return whole;
}

}  // namespace

// A test in C++ makes its settings again for each run, so the images of this process are kept.
absl::StatusOr<image> unpack_image(const std::string& path, std::uint64_t bytes_max) {
  static std::mutex guard;
  static std::map<std::pair<std::string, fs::file_time_type>, image> known;
  const std::lock_guard lock{guard};
  try {
    const image_source source = source_of(path);
    const std::pair key{path, fs::last_write_time(source.path)};
    if (const auto found = known.find(key); found != known.end()) return found->second;
    const fs::path directory = cached(source, bytes_max);
    image made = read_configuration(directory / "config.json");
    made.root = directory / "root";
    made.rights = std::make_shared<const rights_table>(read_rights(directory / "rights"));
    return known[key] = std::move(made);
  } catch (const fs::filesystem_error& wrong) {
    return absl::InvalidArgumentError(
        absl::StrCat(wrong.path1().string(), ": ", wrong.code().message()));
  } catch (const std::runtime_error& wrong) {
    return absl::InvalidArgumentError(wrong.what());
  } catch (const call_error& wrong) {
    return absl::InvalidArgumentError(
        "cannot open the cache: " + std::generic_category().message(wrong.number));
  }
}

}  // namespace atomix::guest
