# ruby vagrant/lib/source_archive_test.rb   (minitest comes with Ruby)
require 'fileutils'
require 'minitest/autorun'
require 'tmpdir'
require_relative 'source_archive'

class SourceArchiveTest < Minitest::Test
  LONG_NAME = "pkg/#{'a' * 80}/#{'b' * 80}.ts".freeze
  FILES = { 'vagrant/lib/build_package.sh' => "#!/bin/bash\r\n", 'deploy/run' => "#!/bin/sh\r\ntrue\r\n",
            'deploy/._run' => 'attributes', 'cmd/image.png' => "\0\r\n", LONG_NAME => "é\r\n" }.freeze

  # Yields the directory in which GNU tar has unpacked a clone whose files all have this mode.
  def unpack_clone(mode)
    Dir.mktmpdir do |work|
      clone = File.join(work, 'C:', 'My [new] Projects')
      FileUtils.mkdir_p(FILES.keys.map { |name| File.dirname(File.join(clone, name)) })
      FileUtils.touch(SourceArchive::SOURCES.map { |name| File.join(clone, name) })
      FILES.each { |name, text| File.binwrite(File.join(clone, name), text, perm: mode) }
      File.symlink('missing', File.join(clone, 'deploy/link'))
      SourceArchive.write(clone, work)
      system('tar', '-xpzf', SourceArchive::ARCHIVE, chdir: work, exception: true)
      yield work
    end
  end

  def test_only_scripts_are_executable
    [0o666, 0o777, 0o600].each do |mode|
      unpack_clone(mode) do |work|
        assert_equal 0o100755, File.stat("#{work}/deploy/run").mode
        assert_equal 0o100644, File.stat("#{work}/#{LONG_NAME}").mode
      end
    end
  end

  def test_text_gets_unix_line_endings
    unpack_clone(0o666) do |work|
      assert_equal "#!/bin/bash\n", File.binread("#{work}/build_package.sh")
      assert_equal "é\n".b, File.binread("#{work}/#{LONG_NAME}")
      assert_equal "\0\r\n", File.binread("#{work}/cmd/image.png")
    end
  end

  def test_links_and_hidden_files_are_left_out
    unpack_clone(0o666) { |work| assert_equal ['run'], Dir.children("#{work}/deploy") }
  end
end
