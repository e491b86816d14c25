require 'shellwords'
require_relative 'host_check'

# Gives a worker a "kubeadm join" command with a new token that expires.
module JoinCommand
  # This includes the time in which m-k8s builds the package.
  INIT_SECONDS = 3600
  REPORT_SECONDS = 60
  # kubeadm keeps this file until init or join has finished.
  FINISHED = 'test ! -e /etc/kubernetes/tmp/kubeadm-progress.json'.freeze

  # `worker` is a communicator, and the block returns one for the control plane node. That node must accept connections
  # within `boot_seconds`. `time` has the methods `now` and `sleep`.
  def self.deliver(worker, ui:, boot_seconds:, time: Clock)
    return if worker.test("test -e /etc/kubernetes/kubelet.conf && #{FINISHED}", sudo: true)

    ui.info('Requesting a bootstrap token from m-k8s')
    control = yield
    wait_for_control_plane(control, ui, boot_seconds, time)
    command = +''
    control.sudo('kubeadm token create --ttl 1h --print-join-command') { |stream, text| command << text if stream == :stdout }
    worker.sudo("mkdir -p /etc/kubernetes && umask 077 && echo #{command.strip.shellescape} >/etc/kubernetes/join-command")
  end

  # libvirt creates all VMs at the same time, so m-k8s may not exist yet.
  def self.wait_for_control_plane(control, ui, boot_seconds, time)
    began = connected = time.now
    reported = nil
    loop do
      initialized, error = probe(control)
      return if initialized

      connected = time.now unless error
      problem = error ? "cannot connect to m-k8s: #{error}" : 'm-k8s has no control plane'
      raise HostCheck::Failure.of(problem, 'run "vagrant reload m-k8s", then "vagrant up --provision"') if time.now - connected > boot_seconds
      raise HostCheck::Failure.of(problem, 'run "vagrant up --provision"') if time.now - began > INIT_SECONDS

      if reported.nil? || time.now - reported >= REPORT_SECONDS
        ui.info("Waiting: #{problem}")
        reported = time.now
      end
      time.sleep(5)
    end
  end

  # Returns whether kubeadm init has finished, and the first sentence of the error if the connection has failed.
  def self.probe(control)
    [control.test("test -e /etc/kubernetes/admin.conf && #{FINISHED}", sudo: true), nil]
  rescue StandardError => e
    [false, e.message.split.join(' ').sub(/\.( .*)?\z/, '')]
  end

  module Clock
    def self.now
      Process.clock_gettime(Process::CLOCK_MONOTONIC)
    end

    def self.sleep(seconds)
      Kernel.sleep(seconds)
    end
  end
end

class JoinCommandProvisioner < Vagrant.plugin('2', :provisioner)
  def provision
    JoinCommand.deliver(machine.communicate, ui: machine.ui, boot_seconds: machine.config.vm.boot_timeout) do
      # A connection of its own, because another thread may be provisioning that VM.
      machine.communicate.class.new(machine.env.machine(:'m-k8s', machine.provider_name))
    end
  end
end

class JoinCommandPlugin < Vagrant.plugin('2')
  name 'coxswain join command'
  provisioner('coxswain_join_command') { JoinCommandProvisioner }
end
