// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/image_layout.hpp"

#include "actors/config/json_shape.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/images/sha256.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using text_list = std::vector<std::string>;

constexpr std::string_view our_platform = "linux/amd64";
constexpr std::size_t description_depth_max = 32;

[[noreturn]] void refuse_damaged(const std::string& what) {
  throw std::runtime_error{"it is damaged: " + what + ". Save the image again"};
}

[[noreturn]] void refuse_platform(const std::string& others) {
  throw std::runtime_error{
      "it is for " + others + ", and guests need linux/amd64. Pull it with --platform linux/amd64"};
}

json read_json(const fs::path& file) {
  constexpr std::uintmax_t bytes_max = 4U << 20U;
  if (fs::file_size(file) > bytes_max) refuse_damaged("a description has more than 4 MiB");
  std::ostringstream text;
  text << std::ifstream{file}.rdbuf();
  if (json_shape{text.view(), description_depth_max}.is_too_deep())
    refuse_damaged("a description is nested too deeply");
  return json::parse(text.view());
}

std::string platform_of(const json& described) {
  return absl::StrCat(
      described.value("os", "linux"), "/", described.value("architecture", "amd64"));
}

// Tools write null for what an image lacks.
template <class Value>
Value optional_field(const json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || found->is_null() ? Value{} : found->get<Value>();
}

fs::path file_in(const fs::path& directory, const std::string& name) {
  fs::path file = directory.string() + resolve_in_root(directory, name);
  if (!fs::is_regular_file(file)) refuse_damaged("it lacks the file " + name);
  return file;
}

std::string digits_of(const std::string& digest) {
  if (!digest.starts_with("sha256:")) throw std::runtime_error{"only digests of SHA-256 are known"};
  return digest.substr(digest.find(':') + 1);
}

image_layer blob_of(const fs::path& directory, const json& descriptor) {
  const std::string digits = digits_of(descriptor.at("digest"));
  // The directories of skopeo have the blobs at their top.
  const std::string name = (fs::exists(directory / "blobs") ? "blobs/sha256/" : "") + digits;
  return {file_in(directory, name), name, digits};
}

fs::path checked_blob(const fs::path& directory, const json& descriptor) {
  const image_layer blob = blob_of(directory, descriptor);
  check_digest(blob.name, blob.digest, sha256_of(blob.file));
  return blob.file;
}

/// An entry of an index. One image may have several.
struct listed_image {
  const json* entry = nullptr;
  std::string identity;
  std::string platform;
  text_list names;  ///< the last is "@" and its position
};

[[noreturn]] void refuse_choice(const std::string& cause, const std::vector<listed_image>& all) {
  std::set<std::string> names;
  for (const listed_image& each : all)
    names.insert(each.names.front());
  throw std::runtime_error{absl::StrCat(
      cause, ". Add a colon and one of these names to its path: ", absl::StrJoin(names, ", "))};
}

// Attestations have the platform unknown/unknown.
json entry_for_us(const std::vector<listed_image>& all, const std::string& choice) {
  if (all.empty()) refuse_damaged("it lists no image");
  std::set<std::string> others;
  std::map<std::string, const json*> ours;
  for (const listed_image& each : all) {
    if (!choice.empty() && !std::ranges::contains(each.names, short_name(choice), short_name))
      continue;
    if (each.platform == our_platform) {
      ours.emplace(each.identity, each.entry);
    } else if (!each.platform.starts_with("unknown")) {
      others.insert(each.platform);
    }
  }
  if (ours.empty() && !others.empty()) refuse_platform(absl::StrJoin(others, " and "));
  if (ours.empty()) refuse_choice("it holds no such image", all);
  if (ours.size() > 1) refuse_choice(absl::StrCat("it holds ", ours.size(), " images"), all);
  return *ours.begin()->second;
}

std::vector<listed_image> images_in_index(const json& index) {
  std::vector<listed_image> all;
  for (const json& each : index.at("manifests")) {
    const auto notes = optional_field<json>(each, "annotations");
    text_list names{
        optional_field<std::string>(notes, "io.containerd.image.name"),
        optional_field<std::string>(notes, "org.opencontainers.image.ref.name"),
        absl::StrCat("@", all.size())};
    std::erase(names, "");
    all.push_back(
        {&each, each.at("digest"), platform_of(each.value("platform", json::object())), names});
  }
  return all;
}

// An index may name another one. It cannot name itself, because that would change its digest.
image_layout read_oci_layout(const fs::path& directory, json manifest, std::string choice) {
  while (manifest.contains("manifests")) {
    const json entry = entry_for_us(images_in_index(manifest), std::exchange(choice, {}));
    manifest = read_json(checked_blob(directory, entry));
  }
  if (!choice.empty()) throw std::runtime_error{"its only image has no name: give only its path"};
  image_layout layout{checked_blob(directory, manifest.at("config")), {}};
  for (const json& each : manifest.at("layers"))
    layout.layers.push_back(blob_of(directory, each));
  return layout;
}

// Most tools name the configuration after its digest.
fs::path docker_configuration(const fs::path& directory, const std::string& name) {
  constexpr std::size_t digits = 64;
  fs::path file = file_in(directory, name);
  const std::string stem = fs::path{name.substr(name.find(':') + 1)}.stem();
  if (stem.size() == digits && stem.find_first_not_of("0123456789abcdef") == std::string::npos)
    check_digest(name, stem, sha256_of(file));
  return file;
}

// A layer may have any name, and may be compressed. The configuration has its digest.
image_layout read_docker_layout(
    const fs::path& directory, const json& images, const std::string& choice) {
  std::vector<listed_image> all;
  for (const json& each : images) {
    auto names = optional_field<text_list>(each, "RepoTags");
    names.push_back(absl::StrCat("@", all.size()));
    const std::string name = each.at("Config");
    all.push_back({&each, name, platform_of(read_json(file_in(directory, name))), names});
  }
  const json chosen = entry_for_us(all, choice);
  image_layout layout{docker_configuration(directory, chosen.at("Config")), {}};
  const auto digests =
      optional_field<text_list>(read_json(layout.configuration).at("rootfs"), "diff_ids");
  const auto layers = optional_field<text_list>(chosen, "Layers");
  if (layers.size() != digests.size())
    refuse_damaged("its manifest and its configuration have different numbers of layers");
  for (std::size_t i = 0; i < layers.size(); ++i) {
    layout.layers.push_back(
        {file_in(directory, layers[i]), layers[i], digits_of(digests[i]), false});
  }
  return layout;
}

image_health health_check_in(const json& given) {
  const auto duration = [&given](const char* name) {
    const std::chrono::nanoseconds time{optional_field<std::int64_t>(given, name)};
    return std::chrono::ceil<std::chrono::milliseconds>(time);
  };
  return {
      optional_field<text_list>(given, "Test"),
      duration("Interval"),
      duration("Timeout"),
      duration("StartPeriod"),
      duration("StartInterval"),
      optional_field<std::size_t>(given, "Retries")};
}

// Docker writes both. Its own file names only what it has saved, of an image for many platforms.
fs::path index_of(const fs::path& directory) {
  for (const char* name : {"/manifest.json", "/index.json"}) {
    fs::path file = directory.string() + resolve_in_root(directory, name);
    if (fs::is_regular_file(file)) return file;
  }
  throw std::runtime_error{
      "it has neither index.json nor manifest.json. If it holds the files of a system, as docker "
      "export writes them, unpack it and use the key root"};
}

}  // namespace

std::string short_name(std::string name) {
  for (const std::string_view start : {"localhost/", "index.docker.io/", "docker.io/", "library/"})
    if (name.starts_with(start)) name.erase(0, start.size());
  return name.ends_with(":latest") ? name.substr(0, name.rfind(':')) : name;
}

text_list names_in_index(std::string_view text) {
  text_list names;
  try {
    if (json_shape{text, description_depth_max}.is_too_deep()) return names;
    const json index = json::parse(text);
    for (const json& each : index.is_array() ? index : json::array())
      names.append_range(optional_field<text_list>(each, "RepoTags"));
    if (!index.is_array()) {
      for (const listed_image& each : images_in_index(index))
        names.append_range(each.names | std::views::take(each.names.size() - 1));
    }
  } catch (const json::exception&) {
    names.clear();
  }
  return names;
}

void check_digest(const std::string& name, const std::string& expected, const std::string& found) {
  if (expected != found) refuse_damaged(name + " does not match its digest");
}

image_layout read_layout(const fs::path& directory, const std::string& choice) {
  try {
    const json index = read_json(index_of(directory));
    return index.is_array() ? read_docker_layout(directory, index, choice)
                            : read_oci_layout(directory, index, choice);
  } catch (const json::exception& wrong) {
    refuse_damaged(absl::StrCat("a manifest cannot be read: ", wrong.what()));
  }
}

image read_configuration(const fs::path& file) {
  try {
    const json all = read_json(file);
    if (platform_of(all) != our_platform) refuse_platform(platform_of(all));
    const auto given = optional_field<json>(all, "config");
    image read;
    read.entry_point = optional_field<text_list>(given, "Entrypoint");
    if (read.entry_point == text_list{""})
      read.entry_point.clear();  // removes that of the base image
    read.arguments = optional_field<text_list>(given, "Cmd");
    read.working_directory = optional_field<std::string>(given, "WorkingDir");
    for (const std::string& each : optional_field<text_list>(given, "Env")) {
      const std::pair<std::string, std::string> variable =
          absl::StrSplit(each, absl::MaxSplits('=', 1));
      read.environment[variable.first] = variable.second;
    }
    for (const auto& [path, unused] : optional_field<json::object_t>(given, "Volumes"))
      read.volumes.push_back(path);
    read.user = optional_field<std::string>(given, "User");
    read.stop_signal = optional_field<std::string>(given, "StopSignal");
    read.health = health_check_in(optional_field<json>(given, "Healthcheck"));
    return read;
  } catch (const json::exception& wrong) {
    refuse_damaged(absl::StrCat("its configuration cannot be read: ", wrong.what()));
  }
}

}  // namespace atomix::guest
